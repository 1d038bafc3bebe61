package io.ashlar.ops.attach;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.Access;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.ops.process.TlsServer;
import io.ashlar.ops.process.TlsServer.ClientAuthority;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests who gets which access from a real server, for each way to configure its authorities. */
@Timeout(120)
class NbdConnectorTest {

    @TempDir private Path root;

    private static void writeAndRead(TlsServer server, TlsFiles files) {
        byte[] data = new byte[(1 << 20) + 4096];
        new Random(1).nextBytes(data);
        BulkExport export =
                new BulkExport(
                        List.of(server.address()),
                        "db",
                        Optional.of(files),
                        () -> {},
                        BulkExport.TIMEOUT);
        try (BulkClient client = BulkClient.attach(export, List.of())) {
            client.write(0, data, 0, data.length);
            assertArrayEquals(data, client.read(0, data.length));
        }
    }

    private static void refused(String reason, Executable action) {
        String message = String.valueOf(assertThrows(StorageException.class, action).getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void rulesLimitClientsButNotTheCluster() throws Exception {
        try (TlsServer server =
                new TlsServer(root, TlsMode.MUTUAL, ClientAuthority.SEPARATE, "client db ro")) {
            writeAndRead(server, server.member());
            refused("read", () -> writeAndRead(server, server.client()));
            assertEquals(Access.READ_WRITE, server.accessOfLibnbd(server.member()));
            assertEquals(Access.READ_ONLY, server.accessOfLibnbd(server.client()));
            refused(
                    "add --tls",
                    () -> BulkConnection.attach(NbdConnector.PLAIN, server.address(), "db"));
        }
    }

    @Test
    void rulesStillLimitOtherProgramsIfBothAuthoritiesAreTheSame() throws Exception {
        try (TlsServer server =
                new TlsServer(root, TlsMode.REQUIRED, ClientAuthority.SAME, "daemon db ro")) {
            writeAndRead(server, server.member());
            assertEquals(Access.READ_ONLY, server.accessOfLibnbd(server.member()));
        }
    }

    @Test
    void otherProgramsAreAnonymousWithoutAClientAuthority() throws Exception {
        try (TlsServer server =
                new TlsServer(root, TlsMode.REQUIRED, ClientAuthority.NONE, "anonymous db ro")) {
            writeAndRead(server, server.member());
            assertEquals(Access.READ_ONLY, server.accessOfLibnbd(server.member()));
            assertEquals(Access.READ_ONLY, server.accessOfLibnbd(server.client()));
        }
    }

    @Test
    void mutualTlsRefusesAClientWithoutATrustedCertificateWhateverTheRulesSay() throws Exception {
        try (TlsServer server =
                new TlsServer(root, TlsMode.MUTUAL, ClientAuthority.NONE, "* * rw")) {
            assertEquals(Access.READ_WRITE, server.accessOfLibnbd(server.member()));
            assertEquals(Access.NONE, server.accessOfLibnbd(server.client()));
            refused("certificate", () -> writeAndRead(server, server.client()));
        }
    }

    @Test
    void aCertificateThatIsMissingFailsTheConnection() throws Exception {
        try (TlsServer server =
                new TlsServer(root, TlsMode.OPTIONAL, ClientAuthority.NONE, "anonymous db rw")) {
            NbdConnector connector =
                    new NbdConnector(() -> Optional.of(TlsFiles.in(root.resolve("missing"))));

            refused("cert.pem", () -> connector.probe(List.of(server.address()), "db"));
        }
    }
}
