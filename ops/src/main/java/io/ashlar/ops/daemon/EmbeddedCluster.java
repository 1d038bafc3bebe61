package io.ashlar.ops.daemon;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.server.NvmeConfig;
import io.ashlar.dataplane.server.Security;
import io.ashlar.dataplane.server.ServerConfig;
import io.ashlar.dataplane.server.device.DeviceConfig;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.ops.health.notify.Notifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A whole cluster in one process: three metadata peers and three storage servers. Each has its own
 * directory, ports and threads, and they communicate over TCP as separate machines would.
 */
public final class EmbeddedCluster implements AutoCloseable {

    /** The number of metadata peers, and also of servers. */
    public static final int MEMBERS = 3;

    /**
     * The offset of the servers' inter-server ports from the base port. Metadata peers listen from
     * base + 1, servers from base + 101, NVMe from base + 151, and NBD from base + 201, as in
     * ops/local-cluster.
     */
    private static final int PEER_PORTS = 100;

    private static final int NVME_PORTS = 150;
    private static final int NBD_PORTS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedCluster.class);

    private final List<MetadataPeer> metadataPeers = new ArrayList<>();
    private final List<Runnable> stopNotifiers = new ArrayList<>();
    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<HostPort> group;

    private EmbeddedCluster(int basePort) {
        group = members().mapToObj(i -> local(basePort + i)).toList();
    }

    /**
     * Starts a new cluster, or restarts the one in the directory.
     *
     * @param directory the directory for all data
     * @param basePort the number from which its ports are derived
     * @throws io.ashlar.common.error.StorageException if a member cannot start; nothing is left
     *     running
     */
    public static EmbeddedCluster start(Path directory, int basePort) {
        EmbeddedCluster cluster = new EmbeddedCluster(basePort);
        try {
            cluster.startPeers(directory);
            cluster.startServers(directory, basePort);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void startPeers(Path directory) {
        String peers =
                members()
                        .mapToObj(i -> "metadata-" + i + "@" + group.get(i - 1))
                        .collect(Collectors.joining(","));
        for (int i = 1; i <= MEMBERS; i++) {
            String id = "metadata-" + i;
            PeerConfig config = PeerConfig.of(id, peers, directory.resolve(id));
            MetadataPeer peer = MetadataPeer.start(config);
            metadataPeers.add(peer);
            stopNotifiers.add(Notifier.start(id, config.directory(), peer.local(), config.tls()));
        }
    }

    private void startServers(Path directory, int basePort) {
        for (int i = 1; i <= MEMBERS; i++) {
            ServerConfig config = config(directory.resolve("server-" + i), basePort, i);
            servers.add(ServerProcess.start(config, group));
        }
    }

    private ServerConfig config(Path home, int basePort, int number) {
        Path device = home.resolve("device-1");
        return new ServerConfig(
                new ServerId("server-" + number),
                "zone-" + number,
                home,
                // The devices share one file system, so divide its free space among them.
                List.of(new DeviceConfig(device, DeviceOption.freeSpace(device, MEMBERS))),
                local(basePort + PEER_PORTS + number),
                local(basePort + NBD_PORTS + number),
                List.of(),
                Optional.empty(),
                1,
                Timing.DEFAULT,
                ServerConfig.DEFAULT_RESYNC,
                ServerConfig.Scrub.DEFAULT,
                Security.NONE,
                ServerConfig.DEFAULT_MAP,
                ServerConfig.Advertised.NOTHING,
                /* directWrites= */ true,
                /* inlineIo= */ true,
                ServerConfig.DEFAULT_LEASE_FOLLOW_DELAY,
                Optional.of(new NvmeConfig(local(basePort + NVME_PORTS + number))));
    }

    private static IntStream members() {
        return IntStream.rangeClosed(1, MEMBERS);
    }

    private static HostPort local(int port) {
        return new HostPort("127.0.0.1", port);
    }

    /** The addresses of the metadata peers. */
    public List<HostPort> group() {
        return group;
    }

    /** The NBD addresses of the servers. Clients may use any of them. */
    public List<HostPort> nbd() {
        return servers.stream().map(ServerProcess::nbd).toList();
    }

    /** The NVMe over TCP addresses of the servers. */
    public List<HostPort> nvme() {
        return servers.stream().flatMap(server -> server.nvme().stream()).toList();
    }

    /** Stops the servers, then the metadata peers. */
    @Override
    public void close() {
        stopNotifiers.forEach(Runnable::run);
        closeTogether(servers);
        closeTogether(metadataPeers);
    }

    /** Closes in parallel, because each part waits a second or more for its connections. */
    private static void closeTogether(List<? extends AutoCloseable> parts) {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            parts.forEach(part -> threads.execute(() -> end(part)));
        }
        parts.clear();
    }

    private static void end(AutoCloseable part) {
        try {
            part.close();
        } catch (Exception e) {
            LOG.error("a member of the cluster did not stop cleanly", e);
        }
    }
}
