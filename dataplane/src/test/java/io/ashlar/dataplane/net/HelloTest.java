package io.ashlar.dataplane.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.net.wire.FrameType;
import io.ashlar.dataplane.net.wire.Frames;
import io.ashlar.dataplane.net.wire.Hello;
import io.ashlar.dataplane.net.wire.Identity;
import io.ashlar.dataplane.net.wire.RandomMessages;
import io.ashlar.dataplane.net.wire.Refusal;
import io.ashlar.dataplane.net.wire.WireCodec;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks which hellos a listener accepts, and that invalid ones have no effect. */
@Timeout(60)
class HelloTest {

    private static final ClusterId OTHER = new ClusterId(new UUID(8, 9));

    @AutoClose private final Rig rig = new Rig();

    /** What a listener answers to these bytes before it closes. */
    private ErrorCode answer(byte[] greeting) throws IOException {
        HostPort address = rig.listen(0).address();
        try (Socket socket = rig.raw(address)) {
            socket.getOutputStream().write(greeting);
            List<Object> answer = Frames.decode(socket.getInputStream().readAllBytes());
            assertEquals(1, answer.size());
            assertEquals(Optional.empty(), rig.far.within(0));
            Refusal refusal = (Refusal) answer.getFirst();
            assertTrue(refusal.message().length() > 10, refusal.message());
            return refusal.code();
        }
    }

    @Test
    void refusesAnotherCluster() throws Exception {
        byte[] hello = Rig.hello(OTHER, Rig.FAR, 1, 1, Hello.ROLE_PEER);
        assertEquals(ErrorCode.WRONG_CLUSTER, answer(hello));
        assertEquals(1, rig.count("net.links.refused.wrong_cluster"));
    }

    @Test
    void refusesACallForAnotherServer() throws Exception {
        byte[] hello = Rig.hello(Rig.CLUSTER, new ServerId("elsewhere"), 1, 1, Hello.ROLE_PEER);
        assertEquals(ErrorCode.NOT_FOUND, answer(hello));
    }

    @Test
    void refusesVersionsThatItDoesNotSpeak() throws Exception {
        byte[] hello = Rig.hello(Rig.CLUSTER, Rig.FAR, WireCodec.VERSION + 1, 9, Hello.ROLE_PEER);
        assertEquals(ErrorCode.WRONG_VERSION, answer(hello));
    }

    @Test
    void acceptsARangeOfVersionsThatHoldsItsOwn() throws Exception {
        byte[] hello = Rig.hello(Rig.CLUSTER, Rig.FAR, 0, 9, Hello.ROLE_PEER);
        rig.raw(rig.listen(0).address()).getOutputStream().write(hello);
        rig.far.awaitUp();
    }

    @Test
    void refusesAServerBeforeThePreviousRelease() throws Exception {
        byte[] hello = Rig.hello(Rig.CLUSTER, Rig.FAR, 1, WireCodec.VERSION - 1, Hello.ROLE_PEER);
        assertEquals(ErrorCode.WRONG_VERSION, answer(hello));
    }

    @Test
    void refusesAnUnknownRole() throws Exception {
        assertEquals(ErrorCode.INVALID, answer(Rig.hello(Rig.CLUSTER, Rig.FAR, 1, 1, 2)));
    }

    @Test
    void refusesWhatIsNoHello() throws Exception {
        byte[] http =
                ("GET / HTTP/1.1\r\nHost: far\r\nX: " + "x".repeat(80) + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII);
        assertEquals(ErrorCode.INVALID, answer(http));
    }

    @Test
    void refusesRequestsBeforeTheHello() throws Exception {
        byte[] release =
                Frames.of(new RandomMessages(1).to(new MirrorRequest.Release()), FrameType.HELLO);
        assertEquals(ErrorCode.INVALID, answer(release));
    }

    @Test
    void closesAConnectionThatSaysNothing() throws Exception {
        rig.set(LinkConfig::helloTimeout, Duration.ofMillis(50));
        assertEquals(ErrorCode.UNAVAILABLE, answer(new byte[0]));
    }

    /** The caller gave up while the welcome was in flight, or it dislikes the welcome. */
    @Test
    void aRefusalAfterTheWelcomeIsReportedAsWhatItSays() throws Exception {
        Socket caller = welcomed();
        caller.getOutputStream().write(refusal());
        assertEquals("refused by the peer: no hello in time", rig.far.awaitDown());
        assertEquals(1, rig.count("net.links.refused.unavailable"));
        assertEquals(0, rig.count("net.links.refused.wrong_version"));
    }

    @Test
    void aRefusalIsNoFrameOfALinkInUse() throws Exception {
        Socket caller = welcomed();
        Object release = new RandomMessages(1).to(new MirrorRequest.Release());
        caller.getOutputStream().write(Frames.of(WireCodec.VERSION, release, FrameType.HELLO));
        rig.far.awaitMessage();
        caller.getOutputStream().write(refusal());
        assertTrue(rig.far.awaitDown().startsWith("frame of version 1 "));
    }

    private Socket welcomed() throws IOException {
        Socket caller = rig.raw(rig.listen(0).address());
        caller.getOutputStream()
                .write(Rig.hello(Rig.CLUSTER, Rig.FAR, 1, WireCodec.VERSION, Hello.ROLE_PEER));
        rig.far.awaitUp();
        return caller;
    }

    private static byte[] refusal() {
        return Frames.of(new Refusal(ErrorCode.UNAVAILABLE, "no hello in time"), FrameType.HELLO);
    }

    @Test
    void closesAConnectionTooMany() throws Exception {
        rig.set(LinkConfig::maxAccepted, 1);
        HostPort address = rig.listen(0).address();
        rig.raw(address).getOutputStream().write(Rig.hello());
        rig.far.awaitUp();
        assertEquals(-1, rig.raw(address).getInputStream().read());
        assertEquals(1, rig.count("net.links.refused.unavailable"));
        assertEquals(1, rig.registry.meter("net.links.over.limit").getCount());
    }

    @Test
    void acceptsMoreConnectionsInALargerCluster() throws Exception {
        rig.set(LinkConfig::maxAccepted, 1);
        PeerListener listener = rig.listen(0);
        listener.expectServers(1);
        for (int i = 0; i < 1 + 129; i++) {
            rig.raw(listener.address()).getOutputStream().write(Rig.hello());
            rig.far.awaitUp();
        }
        assertEquals(-1, rig.raw(listener.address()).getInputStream().read());
        assertEquals(1, rig.registry.meter("net.links.over.limit").getCount());
    }

    @Test
    void aConnectorStaysDownWhileItIsRefused() {
        rig.connect(rig.listen(0).address(), OTHER, Rig.FAR);
        while (rig.count("net.links.refused.wrong_cluster") < 8) {
            assertEquals(Optional.empty(), rig.near.within(20));
        }
    }

    @Test
    void aConnectorRefusesAServerThatAnswersForAnother() throws Exception {
        try (ServerSocket impostor = new ServerSocket(0)) {
            rig.connect(new HostPort("127.0.0.1", impostor.getLocalPort()));
            try (Socket socket = impostor.accept()) {
                Identity self = new Identity(Rig.CLUSTER, new ServerId("impostor"), 1);
                socket.getOutputStream()
                        .write(
                                Frames.of(
                                        new Hello(
                                                self,
                                                Rig.NEAR,
                                                WireCodec.VERSION,
                                                WireCodec.VERSION,
                                                Hello.ROLE_PEER,
                                                3),
                                        FrameType.WELCOME));
                List<Object> said = Frames.decode(socket.getInputStream().readAllBytes());
                assertEquals(ErrorCode.NOT_FOUND, ((Refusal) said.getLast()).code());
            }
        }
        assertEquals(Optional.empty(), rig.near.within(0));
    }
}
