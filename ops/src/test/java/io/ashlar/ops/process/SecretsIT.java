package io.ashlar.ops.process;

import static io.ashlar.ops.cli.CommandRunner.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.config.TrustedAuthorities;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.ZipContent;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replaces the keys of a cluster of processes. */
@Tag("long")
@Tag("full")
class SecretsIT extends LocalMachines {
    private static final int BLOCK = 4096;

    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicInteger writes = new AtomicInteger();

    @Test
    void theCopyOfARemovedMemberIsRefusedEverywhere() throws Exception {
        Program.require("openssl", "openssl");
        var _ = startThreeMembers();
        shell(
                "bin/ashlar join --dir node9 --name app "
                        + ManualPage.tokens(ashlar(1, "machine token --host --volumes db"))
                                .getFirst());
        String unused = ManualPage.tokens(ashlar(1, "machine token")).getFirst();
        ashlar(1, "volume create db --size 16MiB");
        byte[] backedUp = "before".repeat(BLOCK).getBytes(UTF_8);
        try (BulkConnection client = attach("node9/tls", 1)) {
            client.write(0, backedUp);
            client.flush();
        }
        shell("mkdir store");
        ashlar(1, "store add main %1$s/store --save-kit %1$s/kit".formatted(scratch));
        ashlar(1, "backup create db --store main");
        String others =
                unused
                        + ashlar(1, "token create site --role admin")
                        + ashlar(1, "host-key create nqn.2014-08.org.example:host")
                                .replaceAll("(?m)^(?!.*(DHHC|NVMeTLSkey)).*$", "")
                        + shell("grep '^key' kit")
                        + keyFiles();
        shell("cp -a node3/tls copy");
        assertEquals(List.of("metadata", "peer", "NBD", "agent"), portsThatAdmit("copy"));
        forge();
        shell("openssl verify -CAfile node1/tls/ca.pem forged/cert.pem");

        CompletableFuture<Void> load =
                CompletableFuture.runAsync(this::load, Thread::startVirtualThread);
        Await.until("the load runs", LIMIT, () -> writes.get() > 0 || load.isDone());
        long start = System.nanoTime();
        StringBuilder visible = new StringBuilder();
        try (Program removal =
                start(command(1, "machine remove node3 --force --replace-secrets"))) {
            Await.until(
                    "the keys are announced", LIMIT, () -> !removal.running() || !keys().isEmpty());
            visible.append(
                    shell(
                            "for pid in $(cat node*/*.pid); do cat /proc/$pid/cmdline || true; done"));
            visible.append(removal.succeed(LIMIT));
        }
        System.out.printf(
                "removed and replaced in %d s%n%s%n",
                Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                visible.substring(visible.indexOf("Waiting")));
        assertContains(
                visible.toString(), "store copy main", "host-key rotate", "token revoke site");
        kill("node3");
        ashlar(1, "secret replace certificate node2");
        int before = writes.get();
        Await.until("the load goes on", LIMIT, () -> writes.get() > before + 10 || load.isDone());
        stopped.set(true);
        load.join();

        // The new CA certificates and the list are no secrets, so the copy's owner may have them.
        forge();
        shell("! openssl verify -CAfile node9/tls/ca.pem forged/cert.pem");
        shell(
                "for dir in copy forged; do cat node9/tls/ca.pem >>$dir/ca.pem; cp node1/tls/machines $dir; done");
        assertEquals(List.of(), portsThatAdmit("copy"));
        assertEquals(List.of(), portsThatAdmit("forged"));
        assertEquals(List.of("metadata", "peer", "NBD", "agent"), portsThatAdmit("node2/tls"));
        assertContains(
                shell(
                        "! bin/ashlar join --dir node8 --name thief --address %s --first-port 20080 --device disk8=1GiB %s"
                                .formatted(address, unused)),
                "was revoked");

        ashlar(2, "backup restore db --store main --to-file " + scratch.resolve("restored"));
        assertArrayEquals(
                backedUp,
                Arrays.copyOf(Files.readAllBytes(scratch.resolve("restored")), backedUp.length));

        on(1, "support-bundle bundle.zip");
        visible.append(ZipContent.of(scratch.resolve("bundle.zip")))
                .append(ashlar(1, "events --last 10000 -o json"))
                .append(ashlar(1, "audit --last 10000 -o json"))
                .append(ashlar(1, "secret list"))
                .append(shell("cat node*/*.log"));
        assertContains(
                visible.toString(),
                "secret.replace",
                "renewed the certificate",
                "the replaced keys were retired",
                "io.ashlar.ops");
        List<String> secrets =
                Pattern.compile("[\\w+/]{24}")
                        .matcher(others + keyFiles())
                        .results()
                        .map(MatchResult::group)
                        .distinct()
                        .toList();
        assertTrue(secrets.size() > 50, secrets::toString);
        assertEquals(
                List.of(),
                secrets.stream().filter(secret -> visible.indexOf(secret) >= 0).toList());
    }

    @Test
    void aKilledCommandIsRepeatedElsewhereAndAMemberThatWasDownReturns() {
        String third = startThreeMembers();
        Supplier<Set<String>> alive =
                () -> {
                    try (MetadataClient client = metadata("node1/tls", LIMIT)) {
                        return Machines.liveServers(client);
                    }
                };
        kill("node3");
        Await.until("the third server expires", LIMIT, () -> alive.get().size() == 2);
        try (Program first = start("exec env " + command(1, "secret replace authority"))) {
            Await.until(
                    "the switch",
                    LIMIT,
                    () ->
                            !first.running()
                                    || keys().stream().anyMatch(key -> !key.previous().isEmpty()));
            first.kill();
        }
        assertContains(ashlar(2, "secret list"), "has not finished");
        assertContains(ashlar(2, "secret replace authority"), "member node3 was down");

        shell(third);
        Await.until("the third server returns", LIMIT, () -> alive.get().size() == 3);
        kill("node2"); // the quorum now needs the third peer
        Await.until(
                "the second server expires",
                LIMIT,
                () -> alive.get().equals(Set.of("node1", "node3")));
        ashlar(3, "volume create db --size 16MiB --mirrors 2");
    }

    /** Returns the command that starts the third one. */
    private String startThreeMembers() {
        List<String> tokens = ManualPage.tokens(shell(setup(1, "init --name node1")));
        String third = setup(3, "join --name node3 " + tokens.getLast());
        try (Program second = start(setup(2, "join --name node2 " + tokens.getFirst()))) {
            shell(third);
            second.succeed(LIMIT);
        }
        return third;
    }

    private List<KeyState> keys() {
        return new TlsDirectory(scratch.resolve("node1/tls")).machines().keys();
    }

    private MetadataClient metadata(String identity, Duration limit) {
        return new RaftMetadataClient(
                List.of(port(1, 0), port(2, 0), port(3, 0)),
                limit,
                Optional.of(TlsFiles.in(scratch.resolve(identity))));
    }

    private String keyFiles() {
        return shell(
                "cat node*/tls/*.key | grep -v '^#' | grep -E 'DHHC|NVMeTLSkey|^[^ ]{44}$'; sed -n '/BEGIN PRIVATE/,/END PRIVATE/p' node*/tls/*.pem");
    }

    private String ashlar(int machine, String line) {
        return CommandRunner.succeedsWithin(
                LIMIT,
                List.of("%s --tls %s/node%d/tls".formatted(line, scratch, machine).split(" ", -1)));
    }

    /** Makes the copy's CA sign a certificate with the name of the first member. */
    private void forge() {
        shell("rm -rf forged; cp -a copy forged");
        TlsDirectory forged = new TlsDirectory(scratch.resolve("forged"));
        PublicKey key =
                BuiltInAuthority.certificates(scratch.resolve("copy/cert.pem"))
                        .getFirst()
                        .getPublicKey();
        forged.write(
                "cert.pem",
                forged.issue(
                        forged.machines().named("node1").orElseThrow(),
                        key,
                        List.of(),
                        Instant.now()));
    }

    /** Writes through one lasting connection of the host, and reads back through new ones. */
    private void load() {
        try (BulkConnection lasting = attach("node9/tls", 2)) {
            while (!stopped.get()) {
                byte[] data = "%08d".formatted(writes.get()).repeat(BLOCK / 8).getBytes(UTF_8);
                lasting.write(0, data);
                lasting.flush();
                try (BulkConnection fresh = attach("node9/tls", 1 + writes.get() % 2)) {
                    assertArrayEquals(data, fresh.read(0, BLOCK));
                }
                writes.incrementAndGet();
            }
        }
    }

    private HostPort port(int machine, int offset) {
        return new HostPort(address, 20000 + 10 * machine + offset);
    }

    private BulkConnection attach(String identity, int machine) {
        return BulkConnection.attach(
                NbdConnector.of(Optional.of(TlsFiles.in(scratch.resolve(identity)))),
                port(machine, 3),
                "db");
    }

    /** Tries the ports of the first member. */
    private List<String> portsThatAdmit(String identity) {
        Path directory = scratch.resolve(identity);
        TlsFiles files = TlsFiles.in(directory);
        Map<String, Runnable> ports = new LinkedHashMap<>();
        ports.put(
                "metadata",
                () -> {
                    try (MetadataClient client = metadata(identity, Duration.ofSeconds(10))) {
                        var _ = Machines.list(client);
                    }
                });
        ports.put("peer", () -> handshake(files, port(1, 2)));
        ports.put("NBD", () -> attach(identity, 1).close());
        ports.put(
                "agent",
                () -> {
                    var _ =
                            new AgentClient(directory)
                                    .call(
                                            new TlsDirectory(directory)
                                                    .machines()
                                                    .named("node1")
                                                    .orElseThrow(),
                                            AgentClient.KEYS,
                                            Map.of());
                });
        return ports.entrySet().stream()
                .filter(port -> succeeds(port.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** In TLS 1.3, a client learns of its refusal only when it reads. */
    private static void handshake(TlsFiles files, HostPort port) {
        try (SSLSocket socket =
                (SSLSocket)
                        TrustedAuthorities.context(files.trustManager(), files.keyManager())
                                .getSocketFactory()
                                .createSocket(port.host(), port.port())) {
            socket.startHandshake();
            socket.setSoTimeout(3000);
            if (socket.getInputStream().read() < 0) {
                throw new IOException("the server has closed the connection");
            }
        } catch (SocketTimeoutException _) {
            // The server waits for a message.
        } catch (IOException e) {
            throw StorageException.io("the handshake has failed", e);
        }
    }

    private static boolean succeeds(Runnable request) {
        try {
            request.run();
            return true;
        } catch (StorageException _) {
            return false;
        }
    }
}
