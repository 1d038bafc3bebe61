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
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.raft.client.HeartbeatSender;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests streamed heartbeats, and when they fall back to Ratis' client. */
@Timeout(120)
@Tag("long")
final class HeartbeatSenderTest {

    private static final Query.Heartbeat BEAT = new Query.Heartbeat(server(1), 1, Cluster.ABLE);
    private static final Duration LONG = Duration.ofSeconds(30);

    @TempDir private Path directory;

    private static HeartbeatSender to(Object address, Optional<TlsFiles> tls, Duration timeout) {
        HeartbeatSender heartbeats =
                new HeartbeatSender(tls, timeout, () -> false, Optional.empty());
        heartbeats.answeredBy(address.toString(), ByteString.EMPTY, BEAT);
        return heartbeats;
    }

    private static boolean registered(HeartbeatSender heartbeats) {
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
        Optional<TlsFiles> tls = Optional.of(certificate("peer"));
        try (MetadataPeer peer = alone(tls);
                RaftMetadataClient client =
                        new RaftMetadataClient(List.of(peer.address()), LONG, tls);
                HeartbeatSender known = to(peer.address(), tls, LONG);
                HeartbeatSender stranger = to(peer.address(), Optional.empty(), LONG)) {
            TestGroup.await(() -> client.ask(new Query.ShowStatus(true)) instanceof Answer.Status);
            assertFalse(registered(known));
            assertInstanceOf(Answer.Registered.class, client.submit(register(1, 1)));
            assertTrue(registered(known));

            assertEquals(Optional.empty(), stranger.send(BEAT));
        }
    }

    @Test
    void theStreamIsNotUsedWhileTheServersOtherCallsFail() {
        AtomicBoolean cutOff = new AtomicBoolean();
        try (MetadataPeer peer = alone(Optional.empty());
                HeartbeatSender heartbeats =
                        new HeartbeatSender(
                                Optional.empty(), LONG, cutOff::get, Optional.empty())) {
            heartbeats.answeredBy(peer.address().toString(), ByteString.EMPTY, BEAT);
            assertTrue(heartbeats.send(BEAT).isPresent());

            cutOff.set(true);
            assertEquals(Optional.empty(), heartbeats.send(BEAT));
        }
    }

    @Test
    void aRunningPeerAcceptsTheClientsOfAnAddedAuthority() throws Exception {
        TlsFiles own = certificate("peer");
        TlsFiles other = certificate("client");
        trust(other, own);
        try (MetadataPeer peer = alone(Optional.of(own))) {
            TestGroup.await(() ->
                    LivenessProbe.check(peer.address(), Optional.of(other))
                            .toString()
                            .contains("refuses the certificate of this one"));

            trust(own, other);

            try (HeartbeatSender heartbeats = to(peer.address(), Optional.of(other), LONG)) {
                assertTrue(heartbeats.send(BEAT).isPresent());
            }
        }
    }

    private static void trust(TlsFiles files, TlsFiles other) throws IOException {
        Files.write(
                files.directory().resolve("ca.pem"),
                Files.readAllBytes(other.directory().resolve("cert.pem")),
                StandardOpenOption.APPEND);
        files.readAgain();
    }

    private TlsFiles certificate(String name) throws Exception {
        Path tls = Files.createDirectory(directory.resolve(name));
        String command =
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN="
                        + name
                        + " -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem && cp cert.pem ca.pem";
        int exit =
                new ProcessBuilder("sh", "-c", command).directory(tls.toFile()).start().waitFor();
        assumeTrue(exit == 0 || System.getenv("CI") != null, "install the package openssl");
        return TlsFiles.in(tls);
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
        try (HeartbeatSender heartbeats =
                to(peer.address(), Optional.empty(), Duration.ofSeconds(5))) {
            return heartbeats.send(BEAT).isPresent();
        }
    }

    @Test
    void aFrozenPeerIsGivenUp() throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                HeartbeatSender heartbeats =
                        to(
                                "127.0.0.1:" + frozen.getLocalPort(),
                                Optional.empty(),
                                HeartbeatSender.TIMEOUT);
                Socket accepted = frozen.accept()) {
            assertEquals(Optional.empty(), heartbeats.send(BEAT));

            accepted.setSoTimeout((int) LONG.toMillis());
            assertDoesNotThrow(
                    accepted.getInputStream()::readAllBytes, "the connection stays open");
        }
    }
}
