package io.ashlar.metadata.raft;

import io.ashlar.common.time.Grid;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.NettyUtils;
import org.apache.ratis.util.Timestamp;

/**
 * Repeats one heartbeat to a peer, for as long as the same answer comes on time. Its owner sleeps
 * meanwhile. Timer, sending and answer share one thread and little code: in a process at rest, each
 * thread and each method that runs finds the processor's caches cold.
 */
final class Pulse implements AutoCloseable {

    /** What is sent where, and the answer that is no news. */
    record Beat(
            MethodDescriptor<ByteString, ByteString> method,
            ByteString question,
            ByteString answer) {}

    /**
     * How often.
     *
     * @param slack by which a heartbeat or its answer may be late
     */
    record Rhythm(Duration every, Duration slack) {}

    /** Called on the pulse's thread; must not block. */
    interface Owner {
        /** Whether the next heartbeat is still true. */
        boolean goesOn();

        /** The heartbeat that left then was answered. */
        void answered(Timestamp sent);

        /**
         * The pulse has ended by itself.
         *
         * @param overdue whether the peer let a heartbeat wait
         */
        void ended(boolean overdue);
    }

    private final Beat beat;
    private final Owner owner;
    private final long everyNanos;
    private final long slackNanos;
    private final EventLoopGroup loop =
            NettyUtils.newEventLoopGroup("pulse", 1, /* useEpoll= */ true);
    private final ManagedChannel channel;
    private final ClientCall<ByteString, ByteString> call;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean answered;
    private Optional<Future<?>> next = Optional.empty();
    private Optional<Timestamp> unanswered = Optional.empty();

    /** Begins to connect; the first heartbeat leaves when the peer has taken the stream. */
    Pulse(String peer, Optional<SslContext> tls, Beat beat, Rhythm rhythm, Owner owner) {
        this.beat = beat;
        this.owner = owner;
        this.everyNanos = rhythm.every().toNanos();
        this.slackNanos = rhythm.slack().toNanos();
        channel =
                ByteStreams.channel(peer, tls)
                        .eventLoopGroup(loop)
                        .channelType(NettyUtils.getSocketChannelClass(loop))
                        .build();
        call = channel.newCall(beat.method(), CallOptions.DEFAULT);
        loop.execute(() -> call.start(new Listener(), StreamTerms.ofPulse()));
    }

    /** Whether it was answered and has not ended: the peer needs no other heartbeats. */
    boolean beats() {
        return answered && !ended.get();
    }

    boolean hasEnded() {
        return ended.get();
    }

    private void send(long due) {
        if (ended.get() || System.nanoTime() - due > slackNanos || !owner.goesOn()) {
            end(/* overdue= */ false);
            return;
        }
        unanswered = Optional.of(Timestamp.currentTime());
        after(slackNanos, () -> end(/* overdue= */ true));
        call.request(1);
        call.sendMessage(beat.question());
    }

    private void received(ByteString answer) {
        if (ended.get() || unanswered.isEmpty() || !answer.equals(beat.answer())) {
            end(/* overdue= */ false);
            return;
        }
        Timestamp sent = unanswered.get();
        unanswered = Optional.empty();
        owner.answered(sent);
        answered = true;
        long left = everyNanos - sent.elapsedTime().toLong(TimeUnit.NANOSECONDS);
        long pause = Math.min(left, Grid.pauseNanos(everyNanos));
        long due = System.nanoTime() + pause;
        after(pause, () -> send(due));
    }

    private void after(long nanos, Runnable task) {
        next.ifPresent(earlier -> earlier.cancel(false));
        next = Optional.of(loop.schedule(task, nanos, TimeUnit.NANOSECONDS));
    }

    private void end(boolean overdue) {
        if (ended.compareAndSet(false, true)) {
            owner.ended(overdue);
            release();
        }
    }

    /** From any thread; the owner is not told. One heartbeat may be on its way. */
    @Override
    public void close() {
        if (ended.compareAndSet(false, true)) {
            release();
        }
    }

    private void release() {
        channel.shutdownNow();
        var _ = loop.shutdownGracefully();
    }

    private final class Listener extends ClientCall.Listener<ByteString> {
        @Override
        public void onHeaders(Metadata headers) {
            send(System.nanoTime());
        }

        @Override
        public void onMessage(ByteString answer) {
            received(answer);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end(/* overdue= */ false);
        }
    }
}
