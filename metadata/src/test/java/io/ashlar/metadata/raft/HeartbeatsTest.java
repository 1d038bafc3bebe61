package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Heartbeats on a stream: who answers them, and when they have to go the usual way. */
@Timeout(120)
final class HeartbeatsTest {
    private static final Query.Heartbeat BEAT = new Query.Heartbeat(server(1), 1);
    private static final Holder PROCESS = new Holder(server(1), 1);
    private static final Duration LONG = Duration.ofSeconds(30);

    @TempDir private Path directory;

    private static Heartbeats to(Object address, Optional<TlsFiles> tls, Duration patience) {
        Heartbeats heartbeats =
                new Heartbeats(tls, patience, Calm.BEFORE_REST, () -> false, Optional.empty());
        heartbeats.answeredBy(address.toString(), BEAT);
        return heartbeats;
    }

    private static boolean registered(Heartbeats heartbeats) {
        return ((Answer.Heard) heartbeats.send(BEAT).orElseThrow()).registered();
    }

    private MetadataPeer alone(Optional<TlsFiles> tls) {
        String peers = "m@127.0.0.1:" + TestGroup.freePorts(1).getFirst();
        MetadataPeer peer =
                MetadataPeer.start(PeerConfig.of("m", peers, directory.resolve("m")).withTls(tls));
        TestGroup.await(peer::leads);
        return peer;
    }

    @Test
    void theLeaderAnswersFromItsLatestTablesAndOnlyWithACertificate() throws Exception {
        Optional<TlsFiles> tls = Optional.of(certificate());
        try (MetadataPeer peer = alone(tls);
                RaftMetadataClient client =
                        new RaftMetadataClient(List.of(peer.address()), LONG, tls);
                Heartbeats known = to(peer.address(), tls, LONG);
                Heartbeats stranger = to(peer.address(), Optional.empty(), LONG)) {
            TestGroup.await(() -> client.ask(new Query.ShowStatus(true)) instanceof Answer.Status);
            assertFalse(registered(known));
            assertInstanceOf(Answer.Registered.class, client.submit(register(1, 1)));
            assertTrue(registered(known));

            assertEquals(Optional.empty(), stranger.send(BEAT));
        }
    }

    @Test
    void aRestingServerIsWokenByAChangeAndByTheEndOfItsLeader() throws Exception {
        Semaphore woken = new Semaphore(0);
        try (Heartbeats heartbeats =
                new Heartbeats(
                        Optional.empty(), LONG, Duration.ZERO, () -> false, Optional.empty())) {
            try (MetadataPeer peer = alone(Optional.empty());
                    RaftMetadataClient client =
                            new RaftMetadataClient(List.of(peer.address()), LONG)) {
                assertEquals(Duration.ZERO, heartbeats.rest(PROCESS, woken::release));
                heartbeats.answeredBy(peer.address().toString(), BEAT);
                TestGroup.await(
                        () -> client.ask(new Query.ShowStatus(true)) instanceof Answer.Status);
                assertFalse(registered(heartbeats));
                assertEquals(Duration.ZERO, heartbeats.rest(new Holder(server(2), 1), () -> {}));
                awaitRest(heartbeats, woken);

                AtomicLong nonce = new AtomicLong();
                TestGroup.await(() ->
                        client.submit(register(2, nonce.incrementAndGet()))
                                        instanceof Answer.Registered
                                && woken.tryAcquire());

                assertFalse(registered(heartbeats), "a wake-up is no answer");
                awaitRest(heartbeats, woken);
            }
            assertTrue(woken.tryAcquire(LONG.toSeconds(), TimeUnit.SECONDS));
        }
    }

    /** As a server does: it sends heartbeats until it may rest. */
    private static void awaitRest(Heartbeats heartbeats, Semaphore woken) {
        TestGroup.await(() -> {
            woken.drainPermits();
            return heartbeats.send(BEAT).isPresent()
                    && heartbeats.rest(PROCESS, woken::release).equals(Heartbeats.REST);
        });
    }

    @Test
    void aPulseKeepsTheSessionOfARestingServerUntilItStopsOrItsOtherCallsFail() throws Exception {
        Semaphore woken = new Semaphore(0);
        AtomicInteger pulses = new AtomicInteger();
        AtomicBoolean cutOff = new AtomicBoolean();
        BooleanSupplier counting = () -> pulses.incrementAndGet() > 0 && cutOff.get();
        try (MetadataPeer peer = alone(Optional.empty());
                RaftMetadataClient client = new RaftMetadataClient(List.of(peer.address()), LONG);
                Heartbeats heartbeats =
                        new Heartbeats(
                                Optional.empty(),
                                LONG,
                                Duration.ZERO,
                                counting,
                                Optional.empty())) {
            TestGroup.await(() -> client.submit(register(1, 1)) instanceof Answer.Registered);
            heartbeats.answeredBy(peer.address().toString(), BEAT);
            TestGroup.await(() -> { // for two terms; news of the registration may wake it before
                awaitRest(heartbeats, woken);
                pulses.set(0);
                TestGroup.await(() -> pulses.get() > 5 || woken.availablePermits() > 0);
                return pulses.get() > 5;
            });
            assertEquals(ServerState.ALIVE, state(client));

            heartbeats.endRest();
            TestGroup.await(() -> state(client) == ServerState.EXPIRED);

            awaitRest(heartbeats, woken);
            cutOff.set(true);
            woken.acquire();
            assertEquals(Optional.empty(), heartbeats.send(BEAT));
            TestGroup.await(() -> state(client) == ServerState.EXPIRED);
        }
    }

    private static ServerState state(RaftMetadataClient client) {
        return ((Answer.Servers) client.ask(new Query.ListServers())).servers().getFirst().state();
    }

    @Test
    void aServerWithANewStreamDoesNotRest() {
        try (MetadataPeer peer = alone(Optional.empty());
                Heartbeats heartbeats =
                        new Heartbeats(
                                Optional.empty(),
                                LONG,
                                Duration.ofHours(1),
                                () -> false,
                                Optional.empty())) {
            heartbeats.answeredBy(peer.address().toString(), BEAT);
            assertTrue(heartbeats.send(BEAT).isPresent());
            assertEquals(Duration.ZERO, heartbeats.rest(PROCESS, () -> {}));
        }
    }

    private TlsFiles certificate() throws Exception {
        String command =
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=m"
                        + " -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem && cp cert.pem ca.pem";
        int exit =
                new ProcessBuilder("sh", "-c", command)
                        .directory(directory.toFile())
                        .start()
                        .waitFor();
        assumeTrue(exit == 0 || System.getenv("CI") != null, "needs openssl");
        return TlsFiles.in(directory);
    }

    @Test
    void aLeaderThatHasLostItsMajorityAnswersNoMore() {
        try (TestGroup group = new TestGroup(directory, config -> config).startAll()) {
            TestGroup.await(() -> answers(group.peer(group.leader())));
            String leader = group.leader();

            Stream.of("m1", "m2", "m3").filter(id -> !id.equals(leader)).forEach(group::stop);

            TestGroup.await(() -> !answers(group.peer(leader)));
        }
    }

    private static boolean answers(MetadataPeer peer) {
        try (Heartbeats heartbeats = to(peer.address(), Optional.empty(), Duration.ofSeconds(5))) {
            return heartbeats.send(BEAT).isPresent();
        }
    }

    @Test
    void aFrozenPeerIsGivenUp() throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Heartbeats heartbeats =
                        to(
                                "127.0.0.1:" + frozen.getLocalPort(),
                                Optional.empty(),
                                Heartbeats.PATIENCE);
                Socket accepted = frozen.accept()) {
            assertEquals(Optional.empty(), heartbeats.send(BEAT));

            accepted.setSoTimeout((int) LONG.toMillis());
            assertDoesNotThrow(
                    accepted.getInputStream()::readAllBytes, "the connection stays open");
        }
    }
}
