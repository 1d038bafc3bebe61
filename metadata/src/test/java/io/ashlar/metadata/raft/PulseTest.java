package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What keeps a pulse going, and what ends it. */
@Timeout(60)
final class PulseTest implements Pulse.Owner {
    private static final ByteString SAME = ByteString.copyFromUtf8("same");
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Semaphore answers = new Semaphore(0);
    private final CompletableFuture<Boolean> endedOverdue = new CompletableFuture<>();
    private final CompletableFuture<Boolean> aloneOnNetworkThread = new CompletableFuture<>();
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private final Server peer;
    private volatile boolean goesOn = true;
    private volatile Consumer<ServerCall<ByteString, ByteString>> answer =
            call -> call.sendMessage(SAME);

    PulseTest() throws IOException {
        peer =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(
                                ServerServiceDefinition.builder(ByteStreams.SERVICE)
                                        .addMethod(ByteStreams.READ, this::listen)
                                        .build())
                        .build()
                        .start();
    }

    private ServerCall.Listener<ByteString> listen(
            ServerCall<ByteString, ByteString> call, Metadata headers) {
        OwnService service = new OwnService(new ServerStreams(LONG, () -> {}, 0));
        aloneOnNetworkThread.complete(
                service.getExecutor(call, headers) != null
                        && service.getExecutor(call, new Metadata()) == null);
        call.sendHeaders(new Metadata());
        call.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(ByteString question) {
                answer.accept(call);
            }

            @Override
            public void onCancel() {
                cancelled.countDown();
            }
        };
    }

    @AfterEach
    void stop() {
        peer.shutdownNow();
    }

    @Override
    public boolean goesOn() {
        return goesOn;
    }

    @Override
    public void answered(Timestamp sent) {
        answers.release();
    }

    @Override
    public void ended(boolean overdue) {
        endedOverdue.complete(overdue);
    }

    private Pulse pulse(MethodDescriptor<ByteString, ByteString> method, Duration slack) {
        return new Pulse(
                "127.0.0.1:" + peer.getPort(),
                Optional.empty(),
                new Pulse.Beat(method, ByteString.copyFromUtf8("question"), SAME),
                new Pulse.Rhythm(Duration.ofMillis(5), slack),
                this);
    }

    private void assertEndsBy(Runnable cause) throws Exception {
        try (Pulse pulse = pulse(ByteStreams.READ, LONG)) {
            answers.acquire(3);
            assertTrue(pulse.beats());
            cause.run();
            assertFalse(endedOverdue.get());
            assertFalse(pulse.beats());
            cancelled.await();
        }
    }

    @Test
    void aPeerAnswersItWithoutAnotherThreadAndNoOtherStream() throws Exception {
        try (Pulse _ = pulse(ByteStreams.READ, LONG)) {
            assertTrue(aloneOnNetworkThread.get());
        }
    }

    @Test
    void anotherAnswerEndsIt() throws Exception {
        assertEndsBy(() -> answer = call -> call.sendMessage(ByteString.EMPTY));
    }

    @Test
    void anOwnerWhoNoLongerMeansItEndsIt() throws Exception {
        assertEndsBy(() -> goesOn = false);
    }

    @Test
    void aPeerThatGoesEndsIt() throws Exception {
        assertEndsBy(peer::shutdownNow);
    }

    @Test
    void aFrozenPeerIsOverdue() throws Exception {
        answer = _ -> {};
        try (Pulse pulse = pulse(ByteStreams.READ, Duration.ofMillis(500))) {
            assertTrue(endedOverdue.get());
            assertTrue(pulse.hasEnded());
        }
    }

    @Test
    void anEarlierVersionRefusesItBeforeItBeats() throws Exception {
        try (Pulse _ = pulse(ByteStreams.APPEND, LONG)) {
            assertFalse(endedOverdue.get());
            assertEquals(0, answers.availablePermits());
        }
    }

    @Test
    void whoClosesItIsNotTold() throws Exception {
        try (Pulse _ = pulse(ByteStreams.READ, LONG)) {
            answers.acquire();
        }
        cancelled.await();
        assertFalse(endedOverdue.isDone());
    }
}
