package io.ashlar.metadata.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests how a peer that fails the liveness probe is classified. */
class LivenessProbeTest {

    private static final Logger LOG = LoggerFactory.getLogger(LivenessProbeTest.class);
    private static final char[] PASSWORD = "changeit".toCharArray();

    private static HostPort address(ServerSocket socket) {
        return new HostPort("127.0.0.1", socket.getLocalPort());
    }

    private static Optional<PeerState.Role> role(HostPort address) {
        return LivenessProbe.check(address, Optional.empty()).map(GroupInfo.Unavailable::role);
    }

    @Test
    void tellsOneThatRunsFromOneThatIsFrozenOrGone(@TempDir Path directory) throws IOException {
        try (TestGroup group = new TestGroup(directory, config -> config);
                ServerSocket frozen = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            group.start("m1");
            TestGroup.await(() -> role(group.addresses().getFirst()).isEmpty());
            assertEquals(
                    Optional.of(PeerState.Role.UNREACHABLE), role(group.addresses().getLast()));
            assertEquals(Optional.of(PeerState.Role.SILENT), role(address(frozen)));
        }
    }

    /** The two dots make the name invalid, so no name server is queried. */
    @Test
    void anUnknownHostNameIsReportedAsSuch() {
        assertEquals(
                Optional.of("no machine of that name is known"),
                LivenessProbe.check(new HostPort("server..one", 1), Optional.empty())
                        .map(GroupInfo.Unavailable::why));
    }

    /** A frozen majority is recognized without waiting for the 10 s request timeout. */
    @Test
    void aFrozenMajorityIsAnObstacle() throws IOException {
        try (ServerSocket one = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                ServerSocket other = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            MetadataGroup group =
                    new MetadataGroup(List.of(address(one), address(other)), Optional.empty());
            PeerSurvey survey = group.survey();
            survey.over().join();
            assertEquals(
                    List.of(PeerState.Role.SILENT, PeerState.Role.SILENT),
                    survey.peers().stream().map(PeerState::role).toList());
            assertEquals(
                    Optional.of(true),
                    MetadataGroup.obstacle(survey.peers()).map(why -> why.contains("frozen")));
        }
    }

    @Test
    @Tag("long")
    void namesACertificateThatHasExpired(@TempDir Path folder) throws Exception {
        KeyStore authority = made(folder.resolve("ca"), "ca");
        Path peer = folder.resolve("peer");
        Key secret = made(peer, "peer").getKey("it", PASSWORD);
        Path request = folder.resolve("request");
        Path signed = folder.resolve("signed");
        keytool(peer, "-certreq", "-file", request.toString());
        keytool(
                folder.resolve("ca"),
                "-gencert",
                "-startdate",
                "-400d",
                "-ext",
                "san=ip:127.0.0.1",
                "-infile",
                request.toString(),
                "-outfile",
                signed.toString());
        KeyStore expired = KeyStore.getInstance("PKCS12");
        expired.load(null, PASSWORD);
        try (InputStream in = Files.newInputStream(signed)) {
            Certificate reply = CertificateFactory.getInstance("X.509").generateCertificate(in);
            expired.setKeyEntry("it", secret, PASSWORD, new Certificate[] {reply});
        }

        String own = pem("CERTIFICATE", authority.getCertificate("it").getEncoded());
        Files.writeString(folder.resolve("ca.pem"), own);
        Files.writeString(folder.resolve("cert.pem"), own);
        Files.writeString(
                folder.resolve("key.pem"),
                pem("PRIVATE KEY", authority.getKey("it", PASSWORD).getEncoded()));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(expired, PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        try (SSLServerSocket listening =
                (SSLServerSocket)
                        context.getServerSocketFactory()
                                .createServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            // The first handshake of a busy JVM can outlast the probe's timeout.
            TestGroup.await(() -> probe(listening, folder).role() != PeerState.Role.SILENT);
            assertEquals(
                    new GroupInfo.Unavailable(
                            PeerState.Role.REFUSING,
                            "the certificate of the other side has expired"),
                    probe(listening, folder));
        }
    }

    private static GroupInfo.Unavailable probe(SSLServerSocket peer, Path tls) {
        Thread.ofVirtual().start(() -> shakeHands(peer));
        return LivenessProbe.check(address(peer), Optional.of(TlsFiles.in(tls))).orElseThrow();
    }

    private static void shakeHands(SSLServerSocket peer) {
        try (SSLSocket client = (SSLSocket) peer.accept()) {
            client.startHandshake();
        } catch (IOException e) {
            LOG.debug("as it should be", e);
        }
    }

    private static KeyStore made(Path store, String name) throws Exception {
        keytool(store, "-genkeypair", "-keyalg", "EC", "-dname", "CN=" + name, "-ext", "bc:c");
        return opened(store);
    }

    private static KeyStore opened(Path store) throws Exception {
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD);
        }
        return keys;
    }

    private static void keytool(Path store, String... what) throws Exception {
        List<String> infos = new ArrayList<>();
        infos.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        infos.addAll(List.of(what));
        infos.addAll(
                List.of("-alias", "it", "-storepass", "changeit", "-keystore", store.toString()));
        Process keytool = new ProcessBuilder(infos).redirectErrorStream(true).start();
        String said = new String(keytool.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, keytool.waitFor(), said);
    }

    private static String pem(String label, byte[] bytes) {
        String body =
                Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII))
                        .encodeToString(bytes);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
