package io.ashlar.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.dataplane.server.Security;
import io.ashlar.dataplane.server.ServerConfig;
import io.ashlar.dataplane.server.device.DeviceConfig;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.agent.Agent;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.daemon.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows install/security.md with daemons that run in this JVM. */
@Tag("long")
@Timeout(180)
class AuthorityIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final byte[] DATA = "data".repeat(1024).getBytes(UTF_8);

    @TempDir Path root;
    private final SequencedMap<String, AutoCloseable> running = new LinkedHashMap<>();
    private final Map<String, HostPort> addresses = new HashMap<>();
    private final Map<Path, TlsFiles> identities = new ConcurrentSkipListMap<>();
    private List<String> peers = List.of("a");

    @AfterEach
    void stopAll() throws Exception {
        while (!running.isEmpty()) {
            running.pollLastEntry().getValue().close();
        }
    }

    @Test
    void aRemovedMachineLosesItsOpenConnections() throws Exception {
        Program.require("nbdinfo", "libnbd-bin");
        Program.require("qemu-io", "qemu-utils");
        found();
        adopt("b", "a");
        adoptHost("h");
        startServer("a", "a");
        ashlar("a", "volume create db --size 1MiB --mirrors 1");
        ashlar("a", "volume create web --size 1MiB --mirrors 1");
        HostPort nbd = address("nbd a");
        for (String name : List.of("b", "h")) {
            Program.run(
                    LIMIT,
                    "nbdinfo",
                    "--size",
                    "nbds://%s/db?tls-certificates=%s".formatted(nbd, root.resolve(name)));
            Program.run(
                    LIMIT,
                    "qemu-io",
                    "--object",
                    "tls-creds-x509,id=tls,endpoint=client,dir=" + root.resolve(name),
                    "--image-opts",
                    "driver=nbd,host=127.0.0.1,port=%d,export=db,tls-creds=tls"
                            .formatted(nbd.port()),
                    "-c",
                    "read 0 4k");
        }
        assertThrows(StorageException.class, () -> attach("h", "a", "web"));
        assertThrows(
                StorageException.class, () -> Machines.list(client("h", Duration.ofSeconds(1))));

        BulkConnection before = attach("h", "a", "db");
        before.write(0, DATA);
        ashlar("a", "machine set h --volumes web");
        awaitFailure(() -> before.write(0, DATA));
        BulkConnection host = attach("h", "a", "web");
        ashlar("a", "machine remove h");
        awaitFailure(() -> host.write(0, DATA));
        assertThrows(StorageException.class, () -> attach("h", "a", "web"));

        // Server b has no agent, so it does not learn of its removal. It forwards to server a.
        BulkConnection staying = attach("a", "a", "db");
        startServer("b", "b");
        BulkConnection forwarded = attach("b", "b", "db");
        assertArrayEquals(DATA, forwarded.read(0, DATA.length));
        BulkConnection member = attach("b", "a", "db");
        MetadataClient open = client("b", Duration.ofSeconds(3));
        Answers.retryWhileUnavailable(() -> Machines.list(open));
        MetadataClient admin = client("a", LIMIT);
        Machines.remove(admin, "b");
        awaitFailure(() -> member.write(0, DATA));
        Thread.startVirtualThread(() -> fails(() -> forwarded.write(0, new byte[DATA.length])));
        assertThrows(StorageException.class, () -> Machines.list(open));
        assertThrows(
                StorageException.class, () -> Machines.list(client("b", Duration.ofSeconds(1))));
        Await.until(
                "the heartbeats of b are refused",
                LIMIT,
                () -> Machines.liveServers(admin).equals(Set.of("a")));
        assertArrayEquals(DATA, staying.read(0, DATA.length));
    }

    @Test
    @Tag("full")
    void machinesRecoverFromExpiryAnImportAndAnUnknownLeader() throws Exception {
        found();
        adopt("b", "a");
        adoptHost("gone");
        ashlar("a", "metadata export --out " + root.resolve("tables"));
        ashlar("a", "machine remove gone");
        adopt("c", "a"); // b is off
        adoptHost("h");
        MachineList expected = directory("a").machines();
        stopAll();

        Instant past = Instant.now().minus(Duration.ofDays(100));
        directory("c").renew(past);
        PublicKey key =
                BuiltInAuthority.certificates(root.resolve("h/cert.pem")).getFirst().getPublicKey();
        directory("h")
                .install(directory("a").issue(directory("h").self(), key, List.of(), past), past);
        peers = List.of("c");
        ashlar(
                "",
                "metadata import %s --unchanged --id c --peers %s --dir %s"
                        .formatted(root.resolve("tables"), peerList(), root.resolve("peer-c")));
        var waiting = CompletableFuture.supplyAsync(() -> tls("c"), Thread::startVirtualThread);
        for (String name : List.of("a", "b", "c", "h")) {
            startAgent(name, name);
        }
        assertTrue(waiting.join().isPresent());
        Await.until(
                "the host renews without a quorum",
                LIMIT,
                () -> !directory("h").renewalDue(Instant.now()));

        startPeer("c", "c");
        MetadataClient stale = client("b", LIMIT);
        Await.until(
                "the list is back",
                LIMIT,
                () -> Machines.read(stale).list().equals(Optional.of(expected)));
        Await.until(
                "b has the new address",
                LIMIT,
                () -> ClusterAddresses.in(root.resolve("b")).metadata().equals(group()));
    }

    @Test
    @Tag("full")
    void aClusterWithTlsAdoptsTheAuthorityOneProcessAtATime() throws Exception {
        Program.require("openssl", "openssl");
        Path outside = Certificates.make(root).daemons();
        String old = outside.getFileName().toString();
        String oldAuthority = Files.readString(outside.resolve("ca.pem"));
        List<String> all = List.of("a", "b", "c");
        peers = all;
        for (String name : all) {
            startPeer(name, old);
        }
        for (String name : all) {
            startServer(name, old);
        }
        ashlar(old, "volume create db --size 1MiB");

        ashlar(old, adoption("a"));
        Files.copy(
                root.resolve("a/ca.pem"),
                outside.resolve("ca.pem"),
                StandardCopyOption.REPLACE_EXISTING);
        tls(old).orElseThrow().readAgain();
        adoptOthers(old, "b", "c");
        for (String name : all) {
            BulkConnection client = attach(old, name.equals("a") ? "b" : "a", "db");
            startPeer(name, name);
            client.write(0, DATA);
            startServer(name, name);
            client.write(0, DATA);
        }

        for (String name : all) {
            Path file = root.resolve(name).resolve("ca.pem");
            DurableFile.replace(file, Files.readString(file).replace(oldAuthority, ""));
        }
        awaitFailure(() -> attach(old, "c", "db"));
        assertArrayEquals(DATA, attach("a", "c", "db").read(0, DATA.length));
        ashlar("b", "machine list");
    }

    @Test
    @Tag("full")
    void aClusterWithoutTlsAdoptsTheAuthorityWithOneStop() throws Exception {
        startPeer("a", "");
        startServer("b", "");
        ashlar("", "volume create db --size 1MiB --mirrors 1");
        attach("", "b", "db").write(0, DATA);
        ashlar("", adoption("a"));
        adoptOthers("", "b");

        stopAll();
        startPeer("a", "a");
        startServer("b", "b");
        assertArrayEquals(DATA, attach("a", "b", "db").read(0, DATA.length));
    }

    private void found() throws Exception {
        ashlar("", adoption("a"));
        startPeer("a", "a");
        adoptOthers("a");
    }

    /** Starts the agent of machine a, and adds further members with their agents. */
    private void adoptOthers(String identity, String... names) throws Exception {
        startAgent("a", identity);
        MetadataClient client = client(identity, LIMIT);
        Await.until(
                "the tables have the list", LIMIT, () -> Machines.read(client).list().isPresent());
        for (String name : names) {
            adopt(name, identity);
            startAgent(name, identity);
        }
    }

    private String adoption(String name) {
        return "machine adopt %s --name %s --address %s"
                .formatted(root.resolve(name), name, address("agent " + name));
    }

    private void adopt(String name, String identity) throws IOException {
        Path token = Files.writeString(root.resolve("token"), ashlar(identity, "machine token"));
        ashlar("", adoption(name) + " --token-file " + token);
    }

    private void adoptHost(String name) throws IOException {
        Path token =
                Files.writeString(
                        root.resolve("token"), ashlar("a", "machine token --host --volumes db*"));
        ashlar(
                "",
                "machine adopt %s --name %s --token-file %s"
                        .formatted(root.resolve(name), name, token));
    }

    /** An identity is the name of a TLS directory, or empty for none. */
    private Optional<TlsFiles> tls(String identity) {
        return identity.isEmpty()
                ? Optional.empty()
                : Optional.of(identities.computeIfAbsent(root.resolve(identity), TlsFiles::in));
    }

    private TlsDirectory directory(String name) {
        return new TlsDirectory(root.resolve(name));
    }

    private String ashlar(String identity, String line) {
        String options =
                " --metadata "
                        + group().getFirst()
                        + (identity.isEmpty() ? "" : " --tls " + root.resolve(identity));
        return CommandRunner.succeedsWithin(LIMIT, List.of((line + options).split(" ", -1)));
    }

    private HostPort address(String service) {
        return addresses.computeIfAbsent(
                service,
                _ -> {
                    try {
                        return new HostPort("127.0.0.1", LocalCluster.freePort());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    private List<HostPort> group() {
        return peers.stream().map(name -> address("peer " + name)).toList();
    }

    private String peerList() {
        return peers.stream()
                .map(name -> name + "@" + address("peer " + name))
                .collect(Collectors.joining(","));
    }

    private void restart(String process, Supplier<AutoCloseable> start) throws Exception {
        AutoCloseable before = running.get(process);
        if (before != null) {
            before.close();
        }
        running.put(process, start.get());
    }

    private void startPeer(String name, String identity) throws Exception {
        restart(
                "peer " + name,
                () ->
                        MetadataPeer.start(
                                PeerConfig.of(name, peerList(), root.resolve("peer-" + name))
                                        .withTls(tls(identity))));
    }

    private void startAgent(String name, String identity) {
        List<HostPort> group = group();
        closing(
                        new Agent(
                                root.resolve(name),
                                () ->
                                        new RaftMetadataClient(
                                                group, Duration.ofSeconds(5), tls(identity))))
                .start(Optional.empty());
    }

    private void startServer(String name, String identity) throws Exception {
        Path home = root.resolve("server-" + name);
        Security security =
                new Security(
                        tls(identity),
                        identity.isEmpty() ? TlsMode.OFF : TlsMode.MUTUAL,
                        AccessRules.OPEN,
                        MasterKeys.NONE,
                        Optional.empty());
        ServerConfig config =
                new ServerConfig(
                        new ServerId(name),
                        name,
                        home,
                        List.of(new DeviceConfig(home.resolve("device"), ByteSize.parse("1GiB"))),
                        address("server " + name),
                        address("nbd " + name),
                        List.of(),
                        Optional.empty(),
                        1,
                        Timing.DEFAULT,
                        ServerConfig.DEFAULT_RESYNC,
                        ServerConfig.Scrub.DEFAULT,
                        security,
                        ServerConfig.DEFAULT_MAP,
                        ServerConfig.Advertised.NOTHING,
                        /* directWrites= */ true,
                        /* inlineIo= */ true,
                        ServerConfig.DEFAULT_LEASE_FOLLOW_DELAY,
                        Optional.empty());
        restart("server " + name, () -> ServerProcess.start(config, group()));
    }

    private MetadataClient client(String identity, Duration limit) {
        return closing(new RaftMetadataClient(group(), limit, tls(identity)));
    }

    private BulkConnection attach(String identity, String server, String volume) {
        return closing(
                BulkConnection.attach(
                        NbdConnector.of(tls(identity)), address("nbd " + server), volume));
    }

    private <T extends AutoCloseable> T closing(T part) {
        running.put("part " + running.size(), part);
        return part;
    }

    private static void awaitFailure(Runnable request) {
        Await.until("the request is refused", LIMIT, () -> fails(request));
    }

    private static boolean fails(Runnable request) {
        try {
            request.run();
            return false;
        } catch (StorageException _) {
            return true;
        }
    }
}
