package io.ashlar.dataplane.server;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.server.device.DeviceConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings of one server of a {@link TestCluster}, which a test may change before it starts.
 */
final class ServerSetup {

    final String name;
    private final Path home;
    final List<DeviceConfig> devices = new ArrayList<>();
    int shards = 1;
    ServerConfig.Scrub scrub =
            new ServerConfig.Scrub(0, Duration.ofHours(1), /* followsCapacity= */ false);
    MasterKeys masterKeys = MasterKeys.NONE;
    long mapBytes = ServerConfig.DEFAULT_MAP;
    boolean directWrites = true;
    boolean inlineIo = true;
    Duration leaseFollowDelay = ServerConfig.DEFAULT_LEASE_FOLLOW_DELAY;
    Optional<NvmeConfig> nvme = Optional.empty();

    ServerSetup(String name, Path home) {
        this.name = name;
        this.home = home;
        useOneDevice(1L << 30);
    }

    void useOneDevice(long bytes) {
        devices.clear();
        addDevice("d", bytes);
    }

    void addDevice(String directory, long bytes) {
        devices.add(new DeviceConfig(home.resolve(directory), new ByteSize(bytes)));
    }

    void scrubContinuously() {
        scrub =
                new ServerConfig.Scrub(
                        64L << 20, Duration.ofMillis(100), /* followsCapacity= */ false);
    }

    ServerConfig config() {
        Security open = Security.NONE;
        return new ServerConfig(
                new ServerId(name),
                "zone-" + name,
                home,
                devices,
                new HostPort("127.0.0.1", 0),
                new HostPort("127.0.0.1", 0),
                List.of(),
                Optional.empty(),
                shards,
                Timing.DEFAULT,
                ServerConfig.DEFAULT_RESYNC,
                scrub,
                new Security(open.tls(), open.nbd(), open.access(), masterKeys, Optional.empty()),
                mapBytes,
                ServerConfig.Advertised.NOTHING,
                directWrites,
                inlineIo,
                leaseFollowDelay,
                nvme);
    }
}
