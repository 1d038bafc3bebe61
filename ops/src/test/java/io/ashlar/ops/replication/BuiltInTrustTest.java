package io.ashlar.ops.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.PinnedAuthority;
import io.ashlar.common.config.ServerCertificate;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.ops.api.TestApi;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.authority.Applicant;
import io.ashlar.ops.authority.Enrolment;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters with their own built-in authorities connect without files on the runners. */
class BuiltInTrustTest {
    private final MemoryCluster standby = MemoryCluster.takingSnapshots();
    private final CommandRunner commands = CommandRunner.on(standby);
    private final Path directory;
    private final Path mainTls;
    private final Path standbyTls;

    BuiltInTrustTest(@TempDir Path directory) {
        this.directory = directory;
        mainTls = authority("main");
        standbyTls = authority("standby");
    }

    private Path authority(String name) {
        Path tls = directory.resolve(name);
        Enrolment.createAuthority(
                tls,
                new Applicant(
                        name,
                        Optional.of(new HostPort("127.0.0.1", 1)),
                        Optional.empty(),
                        List.of()),
                MachineList.DEFAULT_LIFETIME);
        return tls;
    }

    /** Starts the API of {@code main}, and adds it as a remote. */
    private TestApi serve(String host, String fingerprint) throws IOException {
        Path certificate = mainTls.resolve("cert.pem");
        TestApi api =
                new TestApi(
                        new ApiSettings(Optional.empty(), Map.of(), Optional.empty()),
                        Optional.of(TlsFiles.in(mainTls)),
                        new HostPort(host, 0),
                        Optional.of(
                                new ServerCertificate(certificate, mainTls.resolve("key.pem"))));
        Path token =
                Files.writeString(
                        directory.resolve("token"),
                        api.cluster.token(
                                "dr", Role.REPLICATION, RemoteRow.tokenPrefix("dr"), Quota.NONE));
        commands.ashlar(
                "remote add main --tls %s --url %s --fingerprint %s --save-token %s"
                        .formatted(standbyTls, api.url(), fingerprint, token));
        Files.delete(token);
        return api;
    }

    private RemoteRow row() {
        return standby.ask(new Query.ListRemotes(), Answer.Remotes.class).rows().getFirst();
    }

    private String contact() {
        try (HttpRemote remote =
                new HttpRemote(row(), () -> Optional.of(TlsFiles.in(standbyTls)))) {
            return remote.groups().cluster();
        }
    }

    private void assertUntrusted(String host, Path pinned) throws IOException {
        try (TestApi api = serve(host, PinnedAuthority.in(pinned).orElseThrow())) {
            String message =
                    String.valueOf(
                            assertThrows(StorageException.class, this::contact).getMessage());
            assertTrue(message.contains("is not trusted"), message);
            assertEquals(0, api.cluster.asked(Query.ListTokens.class), "no token has arrived");
        }
    }

    @Test
    void theFingerprintOutlastsARenewalAndTheTokenIsNeverShown() throws IOException {
        String fingerprint = PinnedAuthority.in(mainTls).orElseThrow();
        new TlsDirectory(mainTls).renew(Instant.now());
        try (TestApi api = serve("127.0.0.1", fingerprint.toUpperCase(Locale.ROOT))) {
            commands.ashlar("remote set main --keep 3");
            assertEquals(api.cluster.clusterId().toString(), contact());
            assertFalse(row().toString().contains("secret-of"));
            assertFalse(commands.ashlar("remote list -o json").contains(RemoteSettings.SEALED));
        }
    }

    @Test
    void anotherAuthorityIsRefused() throws IOException {
        assertUntrusted("127.0.0.1", standbyTls);
    }

    @Test
    void anAuthorityInTheChainMustHaveSignedIt() throws IOException, CertificateException {
        PinnedAuthority trust = new PinnedAuthority(PinnedAuthority.in(mainTls).orElseThrow());
        X509Certificate authority = read(mainTls.resolve("ca.pem"));
        trust.checkServerTrusted(
                new X509Certificate[] {read(mainTls.resolve("cert.pem")), authority}, "UNKNOWN");
        X509Certificate[] mixed = {read(standbyTls.resolve("cert.pem")), authority};
        assertThrows(CertificateException.class, () -> trust.checkServerTrusted(mixed, "UNKNOWN"));
    }

    private static X509Certificate read(Path file) throws IOException, CertificateException {
        try (InputStream in = Files.newInputStream(file)) {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    @Test
    void theCertificateMustNameTheHost() throws IOException {
        assertUntrusted("127.0.0.2", mainTls);
    }
}
