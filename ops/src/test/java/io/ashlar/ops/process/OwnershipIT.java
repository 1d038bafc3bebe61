package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.attach.Ownership;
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

    @AutoClose
    private final LocalCluster cluster =
            LocalCluster.start("ownership", "--device-bytes=" + (512L << 30));

    private Ownership device(String host, int boot, String... servers) {
        UUID machine = new UUID(1, host.hashCode());
        return new Ownership(
                NbdConnector.of(cluster.hostTls()),
                () -> Stream.of(servers).map(cluster::nbd).toList(),
                new Opener(
                        host, machine, new UUID(host.hashCode(), boot), "nbd0", UUID.randomUUID()));
    }

    private static void write(BulkClient client, byte[] data) {
        client.write(0, data, 0, data.length);
        client.flush();
    }

    private static void assertRefused(String holder, Ownership second) {
        StorageException refusal =
                assertThrows(StorageException.class, () -> second.take("db", false));
        assertEquals(ErrorCode.IN_USE, refusal.code(), refusal::getMessage);
        assertTrue(String.valueOf(refusal.getMessage()).contains(holder), refusal::getMessage);
    }

    private List<String> nodes() {
        return cluster.volume("db").publications().stream().map(row -> row.node()).toList();
    }

    @Test
    void aVolumeHasOneOwnerAtATime() {
        cluster.createVolume("db", "4TiB");
        cluster.kill("server-3");
        Ownership web = device("web", 1, "server-3", "server-1");
        Ownership mail = device("mail", 1, "server-2");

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

        String first = web.take("db", false);
        assertEquals(first, web.take("db", false), "a repetition after a lost reply");
        String second;
        try (BulkClient owner = cluster.attach("server-1", first)) {
            assertRefused("in use by nbd0 on machine 'web', since 20", mail);
            mail.release(first);
            write(owner, OLD);

            assertTrue(cluster.ashlarFails("release", "db").contains("machine 'web'"));
            write(owner, OLD);

            cluster.ashlar("release", "db", "--yes");
            second = mail.take("db", false);
            web.release(first);
            try (BulkClient next = cluster.attach("server-2", second)) {
                write(next, NEW);
                assertThrows(StorageException.class, () -> write(owner, OLD));
                assertArrayEquals(NEW, next.read(0, 1));
            }
        }

        Ownership rebooted = device("mail", 2, "server-1");
        String third = rebooted.take("db", false);
        mail.release(second);
        assertEquals(List.of("owner:mail:nbd0"), nodes());
        rebooted.release(third);
        assertEquals(List.of(), nodes());
    }
}
