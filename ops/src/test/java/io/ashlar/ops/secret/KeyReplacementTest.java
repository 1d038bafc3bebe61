package io.ashlar.ops.secret;

import static io.ashlar.ops.cli.CommandRunner.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.MasterKey;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.ops.agent.Agent;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.Applicant;
import io.ashlar.ops.authority.Enrolment;
import io.ashlar.ops.authority.JoinToken;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.LazyClient;
import io.ashlar.ops.cluster.ReceiverSecrets;
import io.ashlar.ops.host.NvmeHostKeys;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.volume.ClusterEncryption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replaces keys through real agents, whose metadata group is in memory. */
@Timeout(120)
class KeyReplacementTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final KeyReplacement.Pace PACE =
            new KeyReplacement.Pace(Duration.ZERO, LIMIT, LIMIT);
    private static final String NQN = "nqn.2014-08.org.example:host";

    @TempDir Path root;
    private final MemoryCluster cluster = new MemoryCluster(System::currentTimeMillis);
    private final CommandRunner commands = CommandRunner.on(cluster);
    private final Map<String, Agent> agents = new TreeMap<>();

    @BeforeEach
    void startTwoMembers() throws IOException {
        Enrolment.createAuthority(
                root.resolve("a"),
                applicant("a", Machine.Role.MEMBER),
                MachineList.DEFAULT_LIFETIME);
        Machines.publish(cluster, root.resolve("a"));
        start("a", cluster);
        join("b", Machine.Role.MEMBER);
    }

    @AfterEach
    void stopAgents() {
        agents.values().forEach(Agent::close);
    }

    private static Applicant applicant(String name, Machine.Role role) throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new Applicant(
                    name,
                    Optional.of(new HostPort("127.0.0.1", free.getLocalPort()))
                            .filter(_ -> role == Machine.Role.MEMBER),
                    Optional.empty(),
                    List.of());
        }
    }

    private JoinToken token(Machine.Role role) {
        return Machines.createToken(cluster, role, List.of(), Duration.ofHours(1));
    }

    private void join(String name, Machine.Role role) throws IOException {
        Enrolment.join(root.resolve(name), token(role), applicant(name, role), Optional.empty());
        start(name, cluster);
    }

    private void start(String name, MetadataClient metadata) {
        Agent agent = new Agent(root.resolve(name), () -> metadata);
        if (!agent.self().isMember()) {
            agent.every("poll faster", Duration.ofMillis(200), agent::sync);
        }
        agents.put(name, agent);
        agent.start(Optional.empty());
    }

    private void stop(String name) {
        Objects.requireNonNull(agents.remove(name)).close();
    }

    private TlsDirectory directory(String name) {
        return new TlsDirectory(root.resolve(name));
    }

    private TlsFiles tls(String name) {
        return TlsFiles.in(root.resolve(name));
    }

    private ClusterAccess access(String name) {
        return ClusterAccess.over(cluster, () -> Optional.of(tls(name)));
    }

    private KeyReplacement on(String name) {
        return new KeyReplacement(access(name), PACE, _ -> {});
    }

    /** Returns a replacement that dies once it has stored this many steps. */
    private KeyReplacement killed(String name, int steps) {
        AtomicInteger waits = new AtomicInteger();
        return new KeyReplacement(
                access(name),
                PACE,
                _ -> {
                    if (waits.getAndIncrement() == steps) {
                        throw new CancellationException();
                    }
                });
    }

    private X509Certificate certificate(String name) {
        return BuiltInAuthority.certificates(root.resolve(name).resolve("cert.pem")).getFirst();
    }

    private boolean accepts(String member, X509Certificate certificate) {
        return Stream.of(Machine.Role.values())
                .anyMatch(role -> tls(member).isListed(certificate, role));
    }

    private void assertAllTrustEachOther() {
        List<String> members =
                agents.keySet().stream().filter(name -> directory(name).self().isMember()).toList();
        for (String member : members) {
            String sealed = access(member).sealingKey().orElseThrow().seal("subject", "secret");
            members.forEach(other ->
                    assertEquals(
                            "secret",
                            access(other).sealingKey().orElseThrow().unseal("subject", sealed)));
            for (String other : agents.keySet()) {
                assertTrue(accepts(member, certificate(other)), member + " refuses " + other);
                assertTrue(accepts(other, certificate(member)), other + " refuses " + member);
            }
        }
    }

    private void addSealedRows(String member) throws IOException {
        NvmeHostKeys keys = new NvmeHostKeys(access(member));
        keys.create(NQN, "");
        keys.rotate(NQN);
        cluster.accept(
                new Command.AddReceiver(
                        ReceiverSecrets.newRow(
                                "chat", "webhook", "chat", "secret", access(member).sealingKey())));
        Files.writeString(root.resolve("token"), "ashlar_" + "t".repeat(43));
        Files.createDirectory(root.resolve("store"));
        commands.ashlar(
                "store add main %1$s/store --save-kit %1$s/kit --tls %1$s/%2$s"
                        .formatted(root, member));
        commands.ashlar(
                "remote add dr --url https://127.0.0.1:1 --save-token %1$s/token --tls %1$s/%2$s"
                        .formatted(root, member));
    }

    private static List<String> plain(StoredSecrets stored, SealingKey key) {
        return stored.sealed().stream()
                .flatMap(one -> one.texts().stream().map(text -> key.unseal(one.subject(), text)))
                .toList();
    }

    @Test
    void theMasterKeyIsReplacedAndResealedWithTheOthers() throws IOException {
        join("c", Machine.Role.MEMBER);
        SealingKey stolen = access("c").sealingKey().orElseThrow();
        new ClusterEncryption(access("a")).require(true);
        commands.ashlar("secret replace master-key --tls " + root.resolve("a"));
        commands.ashlar("machine remove c --tls " + root.resolve("a"));
        assertContains(
                Warning.text(KnownSecrets.replace(access("a"), on("a"), "c")),
                "kit of the master keys is outdated");

        List<EncryptionRow.Key> keys =
                cluster.ask(new Query.ReadMasterKeys(), Answer.Encryption.class).row().usedKeys();
        assertEquals(3, keys.size());
        for (EncryptionRow.Key key : keys) {
            assertThrows(
                    StorageException.class, () -> MasterKey.unseal(stolen, key.id(), key.sealed()));
            assertEquals(
                    key.id(),
                    MasterKey.unseal(access("b").sealingKey().orElseThrow(), key.id(), key.sealed())
                            .id());
        }
        assertContains(commands.ashlar("secret list"), keys.getFirst().id().name());
    }

    @Test
    void nothingThatARemovedMemberKnewIsAcceptedOrSealsAfterwards() throws IOException {
        join("c", Machine.Role.MEMBER);
        join("h", Machine.Role.HOST);
        addSealedRows("a");
        JoinToken unused = token(Machine.Role.MEMBER);
        StoredSecrets exported = StoredSecrets.read(cluster);
        assertEquals(SealedSecret.Kind.values().length, exported.sealed().size());
        assertContains(
                assertThrows(
                                StorageException.class,
                                () -> KnownSecrets.replace(access("a"), on("a"), "c"))
                        .toString(),
                "would get the new secrets");

        assertContains(
                commands.ashlar("machine remove c --tls " + root.resolve("a")),
                "secret replace --known-by c");
        assertContains(commands.ashlar("secret list"), "secret replace --known-by c");
        String left = Warning.text(KnownSecrets.replace(access("a"), on("a"), "c"));

        assertContains(
                left,
                "store copy main",
                "host-key rotate",
                "notify remove chat",
                "remote set dr",
                "ashlar login",
                "already copied");
        assertFalse(commands.ashlar("secret list --tls " + root.resolve("b")).contains("warning"));
        assertContains(
                assertThrows(
                                StorageException.class,
                                () ->
                                        new AgentClient(root.resolve("c"))
                                                .call(
                                                        directory("b").self(),
                                                        AgentClient.KEYS,
                                                        Map.of()))
                        .toString(),
                "was it removed");
        stop("c");
        assertAllTrustEachOther();
        assertFalse(
                directory("h").has("ca-key.pem")
                        || directory("h").has("client-ca-key.pem")
                        || directory("h").has(SealingKey.FILE));
        for (String name : List.of("b", "h")) {
            String forged =
                    directory("c")
                            .issue(
                                    directory(name).self(),
                                    certificate(name).getPublicKey(),
                                    List.of(),
                                    Instant.now());
            assertFalse(
                    accepts(
                            "a",
                            BuiltInAuthority.certificates(
                                            Files.writeString(root.resolve("forged"), forged))
                                    .getFirst()));
        }
        SealingKey stolen = SealingKey.in(root.resolve("c")).orElseThrow();
        SealingKey current = access("b").sealingKey().orElseThrow();
        StoredSecrets now = StoredSecrets.read(cluster);
        now.sealed()
                .forEach(one ->
                        one.texts()
                                .forEach(text ->
                                        assertThrows(
                                                StorageException.class,
                                                () -> stolen.unseal(one.subject(), text))));
        assertEquals(plain(exported, stolen), plain(now, current));
        assertEquals(plain(exported, stolen), plain(exported, current));
        now.sealed()
                .forEach(one ->
                        assertEquals(exported.millis(one.subject()), now.millis(one.subject())));
        assertFalse(commands.ashlar("machine tokens").contains(unused.id()));
        join("d", Machine.Role.MEMBER);
        // A host learns of a new member only when it polls.
        assertTrue(Polling.until(LIMIT, () -> directory("h").machines().named("d").isPresent()));
        assertAllTrustEachOther();
    }

    @Test
    void anotherMemberFinishesAfterAKillAtAnyStepAlthoughTheFirstIsGone() throws IOException {
        join("h", Machine.Role.HOST);
        for (int steps = 1; steps <= KeyState.Step.values().length; steps++) {
            String first = "first" + steps;
            join(first, Machine.Role.MEMBER);
            X509Certificate old = certificate("b");
            KeyReplacement dying = killed(first, steps);
            assertThrows(CancellationException.class, () -> dying.replaceShared(KeyState.SHARED));
            stop(first);
            Machines.remove(cluster, first);

            assertEquals(List.of(), on("b").replaceShared(KeyState.SHARED));
            assertAllTrustEachOther();
            assertFalse(accepts("a", old));
            assertEquals(1, BuiltInAuthority.certificates(root.resolve("h/ca.pem")).size());
            assertTrue(Machines.list(cluster).keys().stream().allMatch(KeyState::settled));
        }
    }

    @Test
    void machinesThatWereDownCatchUpWithoutTheTables() throws IOException {
        join("h", Machine.Role.HOST);
        join("catalog", Machine.Role.MEMBER); // the name of the in-memory group's peer
        stop("b");
        stop("h");
        KeyReplacement impatient =
                new KeyReplacement(
                        access("a"),
                        new KeyReplacement.Pace(Duration.ZERO, Duration.ZERO, LIMIT),
                        _ -> {});
        for (int i = 0; i < 2; i++) {
            assertContains(
                    Warning.text(impatient.replaceShared(KeyState.SHARED)),
                    "member b was down",
                    "host h was down");
        }
        assertFalse(accepts("a", certificate("b")));

        start(
                "b",
                new LazyClient(() -> {
                    throw new StorageException(ErrorCode.UNAVAILABLE, "the certificate is refused");
                }));
        start("h", cluster);
        assertTrue(
                Polling.until(
                        LIMIT,
                        () -> accepts("a", certificate("b")) && accepts("a", certificate("h"))),
                "both return");
        assertTrue(
                Polling.until(
                        LIMIT, () -> directory("b").read(SealingKey.FILE).lines().count() == 3),
                "b has the key");
        assertAllTrustEachOther();
    }

    @Test
    void aRunningServerWithoutItsAgentStopsTheReplacementBeforeAnyChange() throws IOException {
        join("server-1", Machine.Role.MEMBER);
        cluster.addServer(1);
        stop("server-1");
        MachineList before = Machines.list(cluster);
        commands.fails(
                "server 'server-1' would be locked out",
                "secret replace authority --tls " + root.resolve("a"));
        commands.fails(
                "this machine would lose its access",
                "secret replace sealing-key --tls " + root.resolve("server-1"));
        commands.fails("name one of", "secret replace certificate");
        commands.fails("name one of", "secret replace authority --known-by c");
        assertEquals(before, Machines.list(cluster));
    }

    private static String outsideAuthority() throws GeneralSecurityException {
        TrustManagerFactory system = TrustManagerFactory.getInstance("PKIX");
        system.init((KeyStore) null);
        byte[] any =
                ((X509TrustManager) system.getTrustManagers()[0])
                        .getAcceptedIssuers()[0].getEncoded();
        return "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                .formatted(Base64.getEncoder().encodeToString(any));
    }

    @Test
    void secretsKeepTheOldKeyWhileProcessesWithoutAnAgentMayNeedIt() throws Exception {
        addSealedRows("a");
        List<SealedSecret> before = StoredSecrets.read(cluster).sealed();
        on("a").replaceShared(List.of(KeyState.SEALING));
        directory("a").write("ca.pem", directory("a").read("ca.pem") + outsideAuthority());

        assertContains(
                StoredSecrets.resealUnlessCopied(access("a")).toString(), "ashlar secret reseal");
        assertEquals(before, StoredSecrets.read(cluster).sealed());
    }

    @Test
    void anOutsideAuthorityAndAScriptStay() throws Exception {
        String outside = outsideAuthority();
        directory("b").write("client-ca.pem", directory("b").read("client-ca.pem") + outside);
        String script = "#!/bin/sh\necho " + directory("b").read(SealingKey.FILE);
        directory("b").write(SealingKey.FILE, script);

        assertContains(
                assertThrows(StorageException.class, () -> on("a").replaceShared(KeyState.SHARED))
                        .toString(),
                "member 'b' is a script");
        on("a").replaceShared(List.of(KeyState.CLUSTER_CA, KeyState.CLIENT_CA));
        assertEquals(
                directory("a").read("client-ca.pem") + outside,
                directory("b").read("client-ca.pem"));
        assertEquals(script, directory("b").read(SealingKey.FILE));
    }

    @Test
    void aMachineGetsANewKeyAndItsOldConnectionsEndWithItsRemoval() throws IOException {
        join("h", Machine.Role.HOST);
        for (String name : List.of("b", "h")) {
            HostKeyRow nvme = new NvmeHostKeys(access("a")).create(MachineNqn.of(name), "");
            X509Certificate old = certificate(name);
            for (int steps = 1; steps <= 2; steps++) {
                KeyReplacement dying = killed("a", steps);
                assertThrows(CancellationException.class, () -> dying.replaceMachineKey(name));
                stop(name);
                start(name, cluster);
                Objects.requireNonNull(agents.get(name)).sync();
            }
            new KeyReplacement(access("a"), PACE, _ -> tls("a")).replaceMachineKey(name);

            assertAllTrustEachOther();
            assertFalse(accepts("a", old));
            assertEquals(Optional.of(directory(name).self()), tls(name).self());
            assertEquals(nvme, new NvmeHostKeys(access("a")).get(nvme.host()));
            assertEquals(
                    Optional.of(name), tls("a").machineWith(old.getPublicKey()).map(Machine::name));
            assertFalse(tls("a").revoked(old));
            commands.ashlar("machine remove %s --tls %s".formatted(name, root.resolve("a")));
            stop(name);
            assertTrue(tls("a").revoked(old));
        }
    }

    @Test
    void theOperatorsOwnKeyIsReplacedWithASecondLine() throws IOException {
        addSealedRows("a");
        StoredSecrets before = StoredSecrets.read(cluster);
        List<String> secrets = plain(before, access("a").sealingKey().orElseThrow());
        String old = directory("a").read(SealingKey.FILE);
        String next = SealingKey.generate();
        String tls = " --tls " + root.resolve("a");

        directory("a").write(SealingKey.FILE, next);
        commands.fails("no key in sealing.key decrypts", "secret reseal" + tls);
        assertEquals(before, StoredSecrets.read(cluster));
        directory("a").write(SealingKey.FILE, next + old);
        commands.succeeds("secret list" + tls, "does not seal 4 secrets");
        commands.ashlar("secret reseal" + tls);
        directory("a").write(SealingKey.FILE, next);
        assertEquals(
                secrets,
                plain(StoredSecrets.read(cluster), access("a").sealingKey().orElseThrow()));
        assertTrue(
                Rejections.is(
                        cluster.submit(new Command.Reseal(before.sealed(), before.sealed())),
                        ErrorCode.CONFLICT));
    }

    @Test
    void theListHasEachSecretWithItsAgeAndNoValue() throws IOException {
        addSealedRows("a");
        commands.ashlar("token create ci --role admin");
        token(Machine.Role.HOST);
        NvmeHostKeys keys = new NvmeHostKeys(access("a"));
        IntStream.range(0, 300).forEach(number -> keys.create(NQN + number, "")); // two pages
        ((Tables) cluster.tables())
                .remove(Schema.SECRET_TIMES, "machine/b"); // as release 0.3.0 left it
        cluster.pass(Duration.ofMinutes(30));

        List<SecretsReport.Entry> all = new SecretInventory(access("a")).report().secrets();
        assertEquals(
                "authority certificate sealing-key join-token store-key host-key api-token receiver remote-token",
                all.stream()
                        .map(SecretsReport.Entry::kind)
                        .distinct()
                        .collect(Collectors.joining(" ")));
        assertEquals(301, all.stream().filter(one -> one.kind().equals("host-key")).count());
        assertEquals(
                List.of("b"),
                all.stream()
                        .filter(one -> one.ageSeconds().orElse(0L) < 1800)
                        .map(SecretsReport.Entry::name)
                        .toList());
        String text = commands.succeeds("secret list --tls " + root.resolve("a"), "unknown", "min");
        assertFalse(text.contains(directory("a").read(SealingKey.FILE).strip()));
    }
}
