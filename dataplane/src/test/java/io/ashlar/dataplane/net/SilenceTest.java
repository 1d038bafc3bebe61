package io.ashlar.dataplane.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.wire.FrameHeader;
import io.ashlar.dataplane.net.wire.FrameType;
import io.ashlar.dataplane.net.wire.Frames;
import io.ashlar.dataplane.net.wire.Hello;
import io.ashlar.dataplane.net.wire.Identity;
import io.ashlar.dataplane.net.wire.RandomMessages;
import io.ashlar.dataplane.net.wire.WireCodec;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks links to a process that is unresponsive while its kernel still acknowledges data. */
@Timeout(60)
class SilenceTest {

    private static final Duration SILENCE = Duration.ofMillis(500);

    @AutoClose private final Rig rig = new Rig();

    SilenceTest() {
        rig.set(LinkConfig::silence, SILENCE);
    }

    @Test
    void aLinkWithNothingToSayStaysUp() {
        rig.connect(rig.listen(0).address());
        rig.near.awaitUp();
        rig.far.awaitUp();
        assertEquals(Optional.empty(), rig.near.within(3 * SILENCE.toMillis()));
        assertEquals(Optional.empty(), rig.far.within(0));
    }

    @Test
    void theCallerLeavesAServerThatAnswersNothing() throws Exception {
        try (ServerSocket mute = new ServerSocket(0)) {
            rig.connect(new HostPort("127.0.0.1", mute.getLocalPort()));
            try (Socket socket = mute.accept()) {
                socket.getOutputStream().write(welcome());
                rig.near.awaitUp();
                assertTrue(rig.near.awaitDown().startsWith("nothing received for "));
            }
        }
        assertEquals(1, rig.count("net.links.silent"));
    }

    @Test
    void theListenerLeavesACallerThatHasFallenSilent() throws Exception {
        Socket caller = rig.raw(rig.listen(0).address());
        caller.getOutputStream().write(Rig.hello());
        rig.far.awaitUp();
        assertTrue(rig.far.awaitDown().startsWith("nothing received for "));
        assertEquals(1, rig.count("net.links.silent"));
    }

    @Test
    void aDeadCallerIsReportedWithAReadableReason() throws Exception {
        Socket caller = rig.raw(rig.listen(0).address());
        caller.getOutputStream().write(Rig.hello());
        rig.far.awaitUp();
        // Else writing the welcome may meet the reset, and reading only an end.
        caller.getInputStream().readNBytes(welcome().length);
        caller.setSoLinger(true, 0);
        caller.close();
        String reason = rig.far.awaitDown();
        assertTrue(reason.startsWith("Connection reset"), reason);
    }

    @Test
    void aPingIsAnsweredWithAPong() throws Exception {
        Socket caller = rig.raw(rig.listen(0).address());
        caller.getOutputStream().write(Rig.hello());
        rig.far.awaitUp();
        caller.getInputStream().readNBytes(welcome().length);
        caller.getOutputStream()
                .write(Frames.of(WireCodec.VERSION, FrameType.PING, FrameType.HELLO));
        byte[] pong = caller.getInputStream().readNBytes(FrameHeader.BYTES);
        assertEquals(FrameType.PONG, Frames.decode(WireCodec.VERSION, pong).getFirst());
    }

    @Test
    void aStalledLoopReadsBeforeItTimesOut() throws Exception {
        rig.set(LinkConfig::silence, SILENCE.multipliedBy(100));
        HostPort address = rig.listen(0).address();
        rig.set(LinkConfig::silence, SILENCE);
        rig.connect(address);
        PeerLink<ToPeer> near = rig.near.awaitUp().link();
        rig.far.awaitUp();
        CountDownLatch never = new CountDownLatch(1);
        boolean woken =
                near.loop()
                        .submit(() -> never.await(SILENCE.toMillis() * 2, TimeUnit.MILLISECONDS))
                        .get();
        assertEquals(false, woken);
        ToMirror message = new RandomMessages(5).to(new MirrorRequest.Release());
        near.loop().execute(() -> near.send(message));
        assertEquals(message, rig.far.awaitMessage());
    }

    @Test
    void aProbeIsAnsweredWhileEveryLoopOfTheServerIsBlocked() throws Exception {
        rig.set(LinkConfig::silence, SILENCE.multipliedBy(100));
        Socket caller = rig.raw(rig.listen(0).address());
        Semaphore blocked = new Semaphore(0);
        rig.loops.forEach(loop -> loop.execute(blocked::acquireUninterruptibly));
        try {
            Identity self = new Identity(Rig.CLUSTER, Rig.NEAR, 1);
            Hello hello =
                    new Hello(
                            self, Rig.FAR, 1, WireCodec.VERSION, Hello.ROLE_PEER, PeerTarget.PROBE);
            caller.getOutputStream().write(Frames.of(hello, FrameType.HELLO));
            caller.getInputStream().readNBytes(welcome().length);
            caller.getOutputStream()
                    .write(Frames.of(WireCodec.VERSION, FrameType.PING, FrameType.HELLO));
            byte[] pong = caller.getInputStream().readNBytes(FrameHeader.BYTES);
            assertEquals(FrameType.PONG, Frames.decode(WireCodec.VERSION, pong).getFirst());
        } finally {
            blocked.release(2);
        }
    }

    private static byte[] welcome() {
        int version = WireCodec.VERSION;
        Identity self = new Identity(Rig.CLUSTER, Rig.FAR, 1);
        Hello hello = new Hello(self, Rig.NEAR, version, version, Hello.ROLE_PEER, 3);
        return Frames.of(hello, FrameType.WELCOME);
    }
}
