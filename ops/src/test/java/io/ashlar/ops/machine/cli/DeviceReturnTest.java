package io.ashlar.ops.machine.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.store.log.DeviceFormat;
import io.ashlar.metadata.api.Command.ExpireServer;
import io.ashlar.metadata.api.Command.OfferedDevice;
import io.ashlar.metadata.api.Command.RegisterServer;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.ops.cli.CommandRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code device adopt} after a machine was reinstalled and its data disk was kept. */
class DeviceReturnTest extends CommandRunner {

    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    private static final ServerId SERVER = new ServerId("s1");
    private static final UUID IDENTITY = new UUID(5, 6);

    @TempDir private Path directory;
    private final Catalog catalog = new Catalog(CLUSTER);
    private Path device;
    private Path server;

    @BeforeEach
    void aServerWithADevice() throws IOException {
        connectTo(catalog);
        device = Files.createDirectory(directory.resolve("disk"));
        server = directory.resolve("server");
        DeviceId id = new DeviceId(new UUID(3, 4));
        DeviceFormat.format(device, id, CLUSTER, ByteSize.parse("32MiB"));
        catalog.submit(
                new RegisterServer(
                        SERVER,
                        IDENTITY,
                        7,
                        "zone",
                        new HostPort("192.0.2.1", 10808),
                        new HostPort("192.0.2.1", 10809),
                        List.of(new OfferedDevice(id, device.toString(), 32 << 20))));
    }

    private int adopt(Path disk) {
        return run("device", "adopt", disk.toString(), "--dir", server.toString());
    }

    @Test
    void adoptsTheServerOnceTheOldOneHasExpired() throws IOException {
        assertEquals(1, adopt(device));
        assertTrue(printed().contains("'s1' runs at 192.0.2.1:10808"), printed());

        catalog.submit(new ExpireServer(SERVER, 7));
        assertEquals(0, adopt(device), () -> printed());
        assertTrue(printed().contains("s1"), printed());
        String identity = Files.readString(server.resolve("identity.properties"));
        assertTrue(identity.contains("identity=" + IDENTITY), identity);
        assertTrue(identity.contains("server=s1"), identity);

        assertEquals(1, adopt(device));
        assertTrue(printed().contains("already"), printed());
    }

    @Test
    void refusesToAdoptADirectoryThatIsNotADevice() {
        assertEquals(1, adopt(directory));
        assertTrue(printed().contains("is its disk mounted?"), printed());
    }
}
