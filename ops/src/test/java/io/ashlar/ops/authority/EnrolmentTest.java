package io.ashlar.ops.authority;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.ServerCertificate;
import io.ashlar.common.config.TextFile;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.nbd.AccessList;
import io.ashlar.dataplane.nbd.protocol.Access;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.dataplane.server.Security;
import io.ashlar.dataplane.server.StorageServer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.HostKeyRule;
import io.ashlar.ops.agent.Agent;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.health.doctor.CertificateCheck;
import io.ashlar.ops.process.TlsServer;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Joins machines through real agents, whose metadata group is in memory. */
class EnrolmentTest {

    private static final Duration LIFETIME = Duration.ofMinutes(2);

    @TempDir Path root;
    private final MemoryCluster cluster = new MemoryCluster(System::currentTimeMillis);
    private final CommandRunner commands = CommandRunner.on(cluster);
    private final List<Agent> agents = new ArrayList<>();
    private final Applicant first = member("a");

    @BeforeEach
    void startTheFirstMember() {
        Enrolment.createAuthority(root.resolve("a"), first, LIFETIME);
        Machines.publish(cluster, root.resolve("a"));
        start("a");
    }

    @AfterEach
    void stopAgents() {
        while (!agents.isEmpty()) {
            agents.removeLast().close();
        }
    }

    private void start(String name) {
        agents.add(new Agent(root.resolve(name), () -> cluster));
        agents.getLast().start(Optional.empty());
    }

    private static Applicant member(String name) {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new Applicant(
                    name,
                    Optional.of(new HostPort("127.0.0.1", free.getLocalPort())),
                    Optional.empty(),
                    List.of("storage.example", "fd00::1"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JoinToken memberToken() {
        return JoinToken.parse(commands.ashlar("machine token"));
    }

    private JoinToken hostToken() {
        return JoinToken.parse(commands.ashlar("machine token --host --volumes db*,log"));
    }

    private void join(String name, JoinToken token) {
        Enrolment.join(
                root.resolve(name),
                token,
                token.role() == Machine.Role.MEMBER
                        ? member(name)
                        : new Applicant(name, Optional.empty(), Optional.empty(), List.of()),
                Optional.empty());
    }

    private TlsDirectory directory(String name) {
        return new TlsDirectory(root.resolve(name));
    }

    @Test
    void aTokenWorksForOneKeyUntilItsMachineIsRemoved() throws IOException {
        JoinToken token = hostToken();
        join("h", token);
        commands.ashlar("machine set h --volumes web");
        Files.delete(root.resolve("h/cert.pem")); // as if the reply was lost
        cluster.pass(Duration.ofHours(2));
        join("h", token);
        assertEquals(List.of("web"), TlsFiles.in(root.resolve("h")).self().orElseThrow().volumes());
        assertFails("already used by machine 'h'", () -> join("other", token));
        assertTrue(commands.ashlar("machine tokens").contains("used by h"));

        commands.ashlar("machine remove h");
        assertFails("already used", () -> join("h", token));
        assertTrue(commands.ashlar(1, "machine remove a").contains("last member"));
        assertFalse(
                (cluster.events() + " " + token + Machines.read(cluster)).contains(token.secret()));
    }

    @Test
    void eachBadTokenHasItsOwnMessage() {
        JoinToken token = hostToken();
        String text = token.text();
        assertEquals(token, JoinToken.parse(text.substring(0, 40) + "\r\n " + text.substring(40)));
        IntStream.range("ashlar1-".length(), text.length())
                .forEach(end ->
                        assertFails("truncated", () -> JoinToken.parse(text.substring(0, end))));
        assertFails("not a join token", () -> JoinToken.parse("ashlar_api-token"));
        assertFails(
                "s ahead of", () -> Enrolment.check(token, () -> Instant.now().plusSeconds(600)));
        assertFails("s behind", () -> Enrolment.check(token, () -> Instant.EPOCH));
        assertFails(
                "is for a host",
                () ->
                        join(
                                "b",
                                new JoinToken(
                                        Machine.Role.MEMBER,
                                        token.secret(),
                                        token.authority(),
                                        token.contacts())));

        cluster.pass(Duration.ofHours(1));
        assertFails("has expired", () -> join("h", token));
        JoinToken revoked = hostToken();
        commands.ashlar("machine revoke-token " + revoked.id());
        assertFails("was revoked", () -> join("h", revoked));
        stopAgents();
        assertFails("no firewall blocks TCP port", () -> join("h", token));
    }

    @Test
    void theSecretGoesOnlyToAMemberThatTheTokenNames() {
        JoinToken token = hostToken();
        join("b", memberToken());
        stopAgents();
        try (Agent other = new Agent(root.resolve("b"), () -> cluster)) {
            other.start(first.agent());
            assertFails("unexpected key", () -> join("h", token));
        }
        Enrolment.createAuthority(root.resolve("foreign"), first, LIFETIME);
        start("foreign");
        assertFails("of another cluster than the machine at", () -> join("h", token));
        assertFails("this machine has joined", () -> join("foreign", token));
        assertFails(
                "another built-in authority",
                () -> Machines.publish(cluster, root.resolve("foreign")));
        assertEquals(Optional.empty(), Machines.list(cluster).named("h"));
    }

    @Test
    void anyMemberEnrolsAndTheOthersKnowAtOnce() {
        join("b", memberToken());
        start("b");
        join("g", hostToken());
        assertTrue(directory("b").machines().named("g").isPresent());

        agents.removeFirst().close();
        join("h", hostToken());
        assertEquals(
                List.of("a", "b", "h"),
                directory("h").machines().machines().stream().map(Machine::name).toList());
        assertTrue(
                commands.ashlar("machine remove g --tls " + root.resolve("b"))
                        .contains("member a has not confirmed"));
        assertFails(
                "was it removed",
                () -> new AgentClient(root.resolve("g")).callAny(AgentClient.RENEW, Map.of()));
    }

    @Test
    void onlyADeadMemberIsReplaced() {
        join("server-1", memberToken());
        start("server-1");
        cluster.addServer(1);
        JoinToken token = memberToken();
        Applicant successor = member("server-1");
        Consumer<Optional<String>> join =
                replaces -> Enrolment.join(root.resolve("new"), token, successor, replaces);
        Optional<String> old = Optional.of("server-1");
        assertFails("already has a machine", () -> join.accept(Optional.empty()));
        assertFails("the agent of machine 'server-1' is alive", () -> join.accept(old));
        agents.removeLast().close();
        assertFails("the server of machine 'server-1' is alive", () -> join.accept(old));

        cluster.expire(1);
        join.accept(old);
        start("new");
        join.accept(old);
        assertEquals(
                List.of(directory("a").self(), directory("new").self()),
                Machines.list(cluster).machines());
    }

    @Test
    void aHostGetsNoSecretsAndNoRightsOfAMember() throws IOException {
        join("h", hostToken());
        for (String secret : List.of("ca-key.pem", "client-ca-key.pem", SealingKey.FILE)) {
            assertFalse(directory("h").has(secret));
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(root.resolve("a").resolve(secret))));
        }
        assertFails(
                "only a member",
                () -> new AgentClient(root.resolve("h")).callAny(AgentClient.REFRESH, Map.of()));
        assertFails("in another role", () -> join("h", memberToken()));
    }

    @Test
    void aCertificateCountsOnlyWithAKeyThatIsListedInItsRole() throws CertificateException {
        join("h", hostToken());
        TlsDirectory a = directory("a");
        X509TrustManager trust = TlsFiles.in(a.path()).trustManager();
        Function<KeyPair, X509Certificate[]> asMember =
                key ->
                        new X509Certificate[] {
                            Pem.certificate(
                                    a.issue(a.self(), key.getPublic(), List.of(), Instant.now()))
                        };
        trust.checkClientTrusted(asMember.apply(a.key()), "EC");
        for (KeyPair key : List.of(Pem.newKey(), directory("h").key())) {
            assertThrows(
                    CertificateException.class,
                    () -> trust.checkClientTrusted(asMember.apply(key), "EC"));
        }
    }

    @Test
    void nbdAcceptsAnExpiredCertificateWhileItsKeyIsListed() throws Exception {
        join("b", memberToken());
        join("h", hostToken());
        TlsDirectory a = directory("a");
        TlsFiles files = TlsFiles.in(a.path());
        Security security =
                new Security(
                        Optional.of(files),
                        TlsMode.MUTUAL,
                        AccessList.of(
                                new TextFile(Path.of("access rules"), List.of("* * rw")), false),
                        MasterKeys.NONE,
                        Optional.empty());
        Instant past = Instant.now().minus(Duration.ofDays(1));
        try (Metrics metrics = new Metrics();
                StorageServer server = TlsServer.start(root, security, cluster, metrics)) {
            cluster.create("db", 8 << 20, 1);
            for (TlsDirectory client : List.of(directory("b"), directory("h"))) {
                Machine machine = client.self();
                PublicKey key = client.key().getPublic();
                client.write("cert.pem", a.issue(machine, key, List.of(), past));
                assertEquals(
                        Access.READ_WRITE,
                        TlsServer.accessOfLibnbd(server.nbdAddress(), client.path()));

                X509Certificate expired = Pem.certificate(client.read("cert.pem"));
                assertEquals(machine.isMember(), files.isListed(expired, Machine.Role.MEMBER));
                String foreign =
                        new Authority(machine.role(), Pem.newKey())
                                .issue(machine, key, List.of(), past, LIFETIME);
                assertFalse(files.isListed(Pem.certificate(foreign), machine.role()));

                Machines.remove(cluster, machine.name());
                assertEquals(Map.of(), new AgentClient(a.path()).refresh(List.of(a.self())));
                assertFalse(TlsFiles.in(a.path()).isListed(expired, machine.role()));
                assertEquals(
                        Access.NONE, TlsServer.accessOfLibnbd(server.nbdAddress(), client.path()));
            }
        }
    }

    @Test
    void aSignatureHoldsForOneReceiverAndRequest() {
        KeyPair key = Pem.newKey();
        String header = RequestSignature.sign(key, "a", "/path", "body");
        assertEquals(
                Optional.of(key.getPublic()),
                RequestSignature.verify(header, "a", "/path", "body"));
        assertEquals(Optional.empty(), RequestSignature.verify(header, "b", "/path", "body"));
        assertEquals(Optional.empty(), RequestSignature.verify(header, "a", "/other", "body"));
        assertEquals(Optional.empty(), RequestSignature.verify(header, "a", "/path", "other"));
        assertEquals(Optional.empty(), RequestSignature.verify("", "a", "/path", "body"));
    }

    @Test
    void neitherAnAuthorityNorANewerListIsOverwritten() throws IOException {
        TlsDirectory a = directory("a");
        MachineList older = a.machines();
        String key = a.read("ca-key.pem");
        join("h", hostToken());
        stopAgents();
        Enrolment.createAuthority(a.path(), first, LIFETIME);
        a.update(older, ClusterAddresses.in(a.path()));
        assertEquals(key, a.read("ca-key.pem"));
        assertEquals(Machines.list(cluster), a.machines());
        assertFails(
                "already belongs to member 'a'",
                () -> Enrolment.createAuthority(a.path(), member("b"), LIFETIME));

        Files.delete(a.path().resolve(MachineList.FILE));
        assertFails("no readable list", () -> Enrolment.createAuthority(a.path(), first, LIFETIME));
        assertEquals(key, a.read("ca-key.pem"));

        Files.writeString(root.resolve("key.pem"), "the operator's");
        assertFails("outside authority", () -> Enrolment.createAuthority(root, first, LIFETIME));
    }

    @Test
    void onlyAnOverdueRenewalIsReported() throws CertificateException {
        TlsDirectory b = directory("b");
        Enrolment.createAuthority(b.path(), member("b"), Duration.ofHours(1));
        ServerCertificate https =
                new ServerCertificate(b.path().resolve("cert.pem"), b.path().resolve("key.pem"));
        var names = List.copyOf(Pem.certificate(b.read("cert.pem")).getSubjectAlternativeNames());
        Instant now = Instant.now();
        for (int minutes : List.of(0, 25, 45, 0)) {
            b.renew(now.minus(Duration.ofMinutes(minutes)));
            boolean overdue = minutes == 45;
            assertEquals(minutes > 0, b.renewalDue(now));
            assertEquals(
                    overdue,
                    TlsFiles.in(b.path()).expiries().stream()
                            .anyMatch(one -> one.due(now.toEpochMilli())));
            assertEquals(overdue, https.expiry().isPresent());
            assertEquals(overdue ? 1 : 0, CertificateCheck.of(b.path(), now).size());
            X509Certificate served =
                    https.keyManager()
                            .getCertificateChain(
                                    https.keyManager().chooseServerAlias("EC", null, null))[0];
            assertEquals(Pem.certificate(b.read("cert.pem")), served);
            assertEquals(names, List.copyOf(served.getSubjectAlternativeNames()));
        }
    }

    @Test
    void aMemberThatMissedARemovalDoesNotUndoItAfterAnImport() {
        join("h", hostToken());
        join("b", memberToken());
        commands.ashlar("machine remove h --tls " + root.resolve("a"));
        assertTrue(directory("b").machines().named("h").isPresent());
        MemoryCluster imported = new MemoryCluster(System::currentTimeMillis);

        try (Agent outdated = new Agent(root.resolve("b"), () -> imported)) {
            outdated.start(Optional.empty());
            assertEquals(Map.of(), outdated.client().refresh(List.of(outdated.self())));
        }

        assertEquals(Machines.list(cluster), Machines.list(imported));
    }

    @Test
    void qemuAcceptsTheKeyUsageBecauseItIsNotCritical() throws IOException, CertificateException {
        try (InputStream pem = Files.newInputStream(root.resolve("a/cert.pem"))) {
            X509Certificate issued =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(pem);

            assertTrue(issued.getNonCriticalExtensionOIDs().contains("2.5.29.15"));
        }
    }

    @Test
    void narrowingAHostEndsThePublicationsThatItForbids() {
        join("h", hostToken());
        String host = MachineNqn.of("h");
        cluster.addServer(1);
        cluster.heartbeat(1, MemoryCluster.CURRENT);
        cluster.accept(
                new Command.AdvertiseNvme(
                        cluster.process(1), Optional.of(new HostPort("127.0.0.1", 4420))));
        cluster.create("db", 1);
        cluster.create("log", 1);
        cluster.takeSnapshot("db", "monday");
        cluster.release(cluster.volume("db").volume().id());
        for (String name : List.of("db", "db@monday", "log")) {
            cluster.accept(new Command.PublishVolume(name, host, true, true));
        }

        commands.ashlar("machine set h --volumes log");

        assertEquals(List.of("log"), HostKeyRule.volumes(cluster.tables(), host));
        commands.fails("machine 'h' may use", "volume rename log secret");
    }

    @Test
    void aClusterThatWasCreatedWithAWrongClockWorksOnceThatIsCorrected() {
        Path path = root.resolve("ahead");
        assertFails(
                "clock is wrong",
                () -> Enrolment.createAuthority(path, first, LIFETIME, Instant.EPOCH));
        Enrolment.createAuthority(path, first, LIFETIME, Instant.now().plus(Duration.ofDays(400)));

        TlsDirectory directory = new TlsDirectory(path);
        assertTrue(directory.renewalDue(Instant.now()));
        directory.renew(Instant.now());
        for (String file : List.of("ca.pem", "client-ca.pem", "cert.pem")) {
            BuiltInAuthority.certificates(path.resolve(file))
                    .forEach(certificate ->
                            assertDoesNotThrow(() -> certificate.checkValidity(), file));
        }
    }

    @Test
    void aHostIsToldWhatItCanDo() {
        Enrolment.join(
                root.resolve("h"),
                hostToken(),
                new Applicant("h", Optional.empty(), Optional.empty(), List.of()),
                Optional.empty());

        new CommandRunner().fails("this machine is a host", "status --tls " + root.resolve("h"));
    }
}
