package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.config.RoleTrustManager;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.metadata.model.AuditRow;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.retry.RetryPolicies;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses certificates with roles against a metadata peer with TLS. */
class CertificateRolesTest {

    private final Certificates certificates;
    @AutoClose private final MetadataPeer peer;

    CertificateRolesTest(@TempDir Path directory) throws IOException {
        Program.require("openssl", "openssl");
        certificates = Certificates.make(directory);
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        peer =
                MetadataPeer.start(
                        PeerConfig.of("m1", "m1@127.0.0.1:" + port, directory.resolve("m1"))
                                .withTls(Optional.of(TlsFiles.in(certificates.daemons()))));
    }

    private RaftMetadataClient client(Path tls) {
        return new RaftMetadataClient(
                List.of(peer.address()), Duration.ofMinutes(1), Optional.of(TlsFiles.in(tls)));
    }

    private static void assertDenied(Answer answer) {
        assertEquals(ErrorCode.DENIED, assertInstanceOf(Answer.Rejected.class, answer).code());
    }

    @Test
    void aCertificateLimitsItsHolderWhateverItClaims() {
        Path node = certificates.withRole("csi-node");
        try (RaftMetadataClient admin = client(certificates.daemons());
                RaftMetadataClient claiming = client(node).limitedTo(ProcessRole.CSI_CONTROLLER);
                RaftMetadataClient runner =
                        client(certificates.daemons()).limitedTo(ProcessRole.RUNNER)) {
            assertDenied(claiming.submit(new Command.DeleteVolume("db", true)));
            assertDenied(claiming.ask(new Query.CopyTables(UUID.randomUUID(), 0)));
            assertDenied(runner.submit(new Command.RevokeToken("alice")));
            assertInstanceOf(Answer.Servers.class, claiming.ask(new Query.ListServers()));

            Query refusals =
                    new Query.ReadAudit(1, false, 10, new AuditFilter("", "", "", "DENIED"));
            List<AuditRow> rows =
                    Polling.until(
                            Duration.ofMinutes(1),
                            () -> admin.ask(refusals, Answer.AuditRows.class).rows(),
                            found -> found.size() >= 3);
            assertEquals(
                    List.of(
                            "csi-node@limited 127.0.0.1 volume.delete db",
                            "csi-node@limited 127.0.0.1 query CopyTables",
                            "runner@daemon 127.0.0.1 token.revoke alice"),
                    rows.stream()
                            .map(AuditRow::entry)
                            .map(one ->
                                    String.join(
                                            " ",
                                            one.actor(),
                                            one.source(),
                                            one.action(),
                                            one.subject()))
                            .toList());
        }
    }

    @Test
    void onlyACertificateWithoutARoleChangesTheGroup() throws IOException {
        try (RaftMetadataClient admin = client(certificates.daemons())) {
            admin.listServers();
        }
        assertTrue(transfersLeadership(certificates.daemons()));
        IOException refusal =
                assertThrows(
                        IOException.class,
                        () -> transfersLeadership(certificates.withRole("server")));
        assertTrue(refusal.toString().contains("cannot act as a metadata peer"), refusal::toString);
    }

    private boolean transfersLeadership(Path tls) throws IOException {
        try (RaftClient client =
                RaftClient.newBuilder()
                        .setRaftGroup(Group.of(List.of(peer.address())))
                        .setProperties(ClientSettings.properties(Duration.ofSeconds(30)))
                        .setParameters(ClientSettings.parameters(Optional.of(TlsFiles.in(tls))))
                        .setRetryPolicy(RetryPolicies.noRetry())
                        .build()) {
            return client.admin()
                    .transferLeadership(Group.peerId(peer.address()), 30_000)
                    .isSuccess();
        }
    }

    @ParameterizedTest
    @CsvSource({"server, true", "runner, false", "csi-node, false", "unknown, false"})
    void onlyServersReachThePeerPort(String role, boolean admitted) {
        X509Certificate[] chain =
                BuiltInAuthority.certificates(certificates.withRole(role).resolve("cert.pem"))
                        .toArray(X509Certificate[]::new);
        RoleTrustManager port =
                new RoleTrustManager(
                        TlsFiles.in(certificates.daemons()).trustManager(), ProcessRole.SERVER);
        if (admitted) {
            assertDoesNotThrow(() -> port.checkClientTrusted(chain, "EC"));
        } else {
            assertThrows(CertificateException.class, () -> port.checkClientTrusted(chain, "EC"));
        }
    }
}
