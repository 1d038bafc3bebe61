package io.ashlar.dataplane.nbd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.Access;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reloads the access rules while clients are connected. */
class AccessFileTest {

    @TempDir Path scratch;

    @Test
    void aClientThatLosesItsAccessIsDisconnected() throws Exception {
        Path file = scratch.resolve("access");
        Files.writeString(file, "anonymous kept rw\nanonymous read ro\nanonymous * rw\n");
        AccessFile rules = AccessFile.open(file, false);
        try (TestServer server = TestServer.ruled(scratch, rules)) {
            for (String volume : new String[] {"kept", "read", "closed", "narrowed"}) {
                server.directory.add(volume, 1 << 20);
            }
            try (RawClient kept = attach(server, "kept");
                    RawClient read = attach(server, "read");
                    RawClient closed = attach(server, "closed");
                    RawClient narrowed = attach(server, "narrowed")) {
                Files.writeString(
                        file, "anonymous kept rw\nanonymous read rw\nanonymous narrowed ro\n");
                rules.readAgain();
                assertTrue(closed.closed());
                assertTrue(narrowed.closed());
                assertEquals(0, kept.put(0, 0, new byte[] {7}));
                assertArrayEquals(new byte[1], read.get(0, 1));
            }
        }
    }

    private static RawClient attach(TestServer server, String volume) throws Exception {
        return RawClient.attach(server.address(), volume, Dialect.SIMPLE);
    }

    @Test
    void aReloadCannotAdmitAnonymousClientsThroughAWildcard(@TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("rules"), "db db rw\n");
        AccessFile rules = AccessFile.open(file, true);

        Files.writeString(file, "* db rw\n");

        assertThrows(StorageException.class, rules::readAgain);
        assertEquals(
                Access.NONE,
                rules.access(
                        new AccessRules.Client(new InetSocketAddress(0), Optional.empty()), "db"));
    }
}
