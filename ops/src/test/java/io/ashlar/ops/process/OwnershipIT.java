package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.NbdCluster;
import io.ashlar.ops.attach.NbdConnector;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two hosts compete for a volume of terabytes, over TLS, while one of three servers is down. */
@Tag("long")
class OwnershipIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final byte[] OLD = {1};
    private static final byte[] NEW = {2};

    private static final String PLAIN_CLIENT =
            """
            import nbd, socket, sys, urllib.parse
            uri = urllib.parse.urlparse(sys.argv[1])
            client = nbd.NBD()
            client.set_debug(True)
            client.set_tls(nbd.TLS_REQUIRE)
            client.set_tls_verify_peer(False)
            client.set_tls_certificates(urllib.parse.parse_qs(uri.query)["tls-certificates"][0])
            client.set_export_name(uri.path[1:])
            client.connect_socket(socket.create_connection((uri.hostname, uri.port), source_address=(sys.argv[2], 0)).detach())
            client.pwrite(b"x", 0)
            """;

    @AutoClose
    private final LocalCluster cluster =
            LocalCluster.start("ownership", "--device-bytes=" + (512L << 30));

    private record Device(NbdCluster servers, Opener opener) {
        String take() {
            return servers.take("db", opener, false);
        }

        void release(String export) {
            servers.release(export, opener);
        }
    }

    private Device device(String host, int boot, String... servers) {
        UUID machine = new UUID(1, host.hashCode());
        return new Device(
                new NbdCluster(
                        NbdConnector.of(cluster.hostTls()),
                        _ -> Stream.of(servers).map(cluster::nbd).toList()),
                new Opener(
                        host,
                        machine,
                        new UUID(host.hashCode(), boot),
                        "nbd0",
                        UUID.randomUUID(),
                        ""));
    }

    private static void write(BulkClient client, byte[] data) {
        client.write(0, data, 0, data.length);
        client.flush();
    }

    private static void assertRefused(String holder, Device second) {
        StorageException refusal = assertThrows(StorageException.class, () -> second.take());
        assertEquals(ErrorCode.IN_USE, refusal.code(), refusal::getMessage);
        assertTrue(String.valueOf(refusal.getMessage()).contains(holder), refusal::getMessage);
    }

    private List<String> nodes() {
        return cluster.volume("db").publications().stream().map(row -> row.node()).toList();
    }

    /** Starts a client that opens a volume from another address of the loopback network. */
    private static Program plainClient(String uri, String source) {
        return Program.start(List.of("/usr/bin/python3", "-c", PLAIN_CLIENT, uri, source));
    }

    @Test
    void aPlainClientOnASecondMachineIsRefusedThroughAnyServer() {
        cluster.createVolume("db", "8MiB");
        try (BulkClient first = cluster.attach("server-1", "db")) {
            for (String server : List.of("server-1", "server-2")) {
                String refusal = plainClient(cluster.uri(server, "db"), "127.0.0.2").end(LIMIT);
                assertTrue(refusal.contains("in use by an NBD client at 127.0.0.1"), refusal);
                write(first, OLD);
            }
            cluster.ashlar("volume", "label", "db", "access=shared");
            plainClient(cluster.uri("server-2", "db"), "127.0.0.2").succeed(LIMIT);
        }
    }

    @Test
    void aVolumeHasOneOwnerAtATime() {
        cluster.createVolume("db", "4TiB");
        cluster.kill("server-3");
        Device web = device("web", 1, "server-3", "server-1");
        Device mail = device("mail", 1, "server-2");

        try (BulkClient plain = cluster.attach("server-2", "db")) {
            write(plain, OLD);
            Await.until(
                    "the leader knows the client",
                    LIMIT,
                    () ->
                            cluster.ashlarJson("volume", "show", "db", "-o", "json")
                                            .path("clients")
                                            .size()
                                    == 1);
            assertRefused("an NBD client at 127.0.0.1", web);
            assertTrue(
                    cluster.ashlarFails("release", "db", "--yes")
                            .contains("has no owner to fence"));
            write(plain, OLD);
        }

        String first = web.take();
        assertEquals(first, web.take(), "a repetition after a lost reply");
        String second;
        try (BulkClient owner = cluster.attach("server-1", first)) {
            assertRefused("in use by nbd0 on machine 'web', since 20", mail);
            mail.release(first);
            write(owner, OLD);

            assertTrue(cluster.ashlarFails("release", "db").contains("machine 'web'"));
            write(owner, OLD);

            cluster.ashlar("release", "db", "--yes");
            second = mail.take();
            web.release(first);
            try (BulkClient next = cluster.attach("server-2", second)) {
                write(next, NEW);
                assertThrows(StorageException.class, () -> write(owner, OLD));
                assertArrayEquals(NEW, next.read(0, 1));
            }
        }

        Device rebooted = device("mail", 2, "server-1");
        String third = rebooted.take();
        mail.release(second);
        assertEquals(List.of("owner:mail:nbd0"), nodes());
        rebooted.release(third);
        assertEquals(List.of(), nodes());

        var _ = web.take();
        web.release("db"); // as after a lost reply
        assertEquals(List.of(), nodes());
    }
}
