package io.ashlar.metadata.raft;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.QueryCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.metadata.model.Holder;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.Timestamp;

/**
 * The short way of a server's heartbeats: a {@link ReadStream} to the peer that answered the last
 * one. A call through Ratis' client costs both ends twice as much; it finds the leader, and takes
 * every heartbeat that is not answered here. While heartbeat and answer stay the same, a {@link
 * Pulse} repeats them, and the server rests. Thread-safe.
 */
final class Heartbeats implements AutoCloseable {
    /** A leader that is frozen costs this more, out of the term that its successor grants. */
    static final Duration PATIENCE = Duration.ofMillis(100);

    /**
     * After a stream, up to twice as long: an earlier version refuses each, and a new leader is
     * busy.
     */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Of a server whose pulse beats. After twice as long the pulse ends: the server hangs. */
    static final Duration REST = Duration.ofSeconds(30);

    private final Optional<Supplier<SslContext>> tls;
    private final Duration patience;
    private final Calm calm;
    private final BooleanSupplier cutOff;
    private final Optional<SeenTables> seen;
    private final AtomicReference<Optional<Runnable>> resting =
            new AtomicReference<>(Optional.empty());
    private Optional<ReadStream> unused = Optional.empty();
    private Optional<Pulse.Beat> last = Optional.empty();
    private Optional<Pulse> pulse = Optional.empty();
    private long nextStream = System.nanoTime();
    private volatile long sentAt = System.nanoTime();
    private boolean closed;

    /**
     * Begins without a stream.
     *
     * @param awake how long a server does not rest after news, or after a heartbeat that was late
     * @param cutOff whether the server's other calls fail. It is of no use then, and a stream that
     *     still stands must not keep it alive
     */
    Heartbeats(
            Optional<TlsFiles> files,
            Duration patience,
            Duration awake,
            BooleanSupplier cutOff,
            Optional<SeenTables> seen) {
        this.seen = seen;
        this.calm = new Calm(awake, System.nanoTime());
        this.cutOff = cutOff;
        this.tls =
                files.map(those ->
                        MemoizedSupplier.valueOf(
                                () -> GrpcUtil.buildSslContextForClient(Settings.tls(those))));
        this.patience = patience;
    }

    /** The leader's answer; empty if the heartbeat has to go the usual way. */
    Optional<Answer> send(Query.Heartbeat heartbeat) {
        resting.set(Optional.empty());
        sentAt = System.nanoTime();
        return cutOff.getAsBoolean()
                ? Optional.empty()
                : take().flatMap(stream -> send(stream, heartbeat));
    }

    /** See {@link MetadataClient#rest}. */
    synchronized Duration rest(Holder process, Runnable wake) {
        resting.set(Optional.of(wake)); // first: news from now on finds it
        Duration allowed = unused.map(stream -> stream.rest(process)).orElse(Duration.ZERO);
        if (allowed.isZero() || !calm.holds(System.nanoTime())) {
            endPulse();
        } else if (pulse.isEmpty()) {
            pulse = last.map(beat -> newPulse(unused.orElseThrow(), beat, allowed));
        } else if (pulse.get().beats()) {
            return REST;
        }
        resting.set(Optional.empty());
        return Duration.ZERO;
    }

    private Pulse newPulse(ReadStream beside, Pulse.Beat beat, Duration every) {
        return new Pulse(
                beside.peer(),
                tls.map(Supplier::get),
                beat,
                new Pulse.Rhythm(every, patience),
                new Resting());
    }

    /** No rest begins for a while either. */
    synchronized void endRest() {
        calm.disturb(System.nanoTime());
        endPulse();
    }

    private synchronized void endPulse() {
        pulse.ifPresent(Pulse::close);
        pulse = Optional.empty();
    }

    private void woken() {
        calm.disturb(System.nanoTime());
        resting.getAndSet(Optional.empty()).ifPresent(Runnable::run);
    }

    private Optional<Answer> send(ReadStream stream, Query.Heartbeat heartbeat) {
        ByteString plain =
                UnsafeByteOperations.unsafeWrap(QueryCodec.toBytes(new Ask.Of(heartbeat)));
        ByteString question = seen.map(tables -> tables.attachTo(plain)).orElse(plain);
        Optional<ByteString> reply = Optional.empty();
        Optional<Answer> heard = Optional.empty();
        try {
            reply = stream.ask(question, patience);
            reply.ifPresent(bytes -> seen.ifPresent(tables -> tables.accept(bytes)));
            heard = reply.flatMap(Heartbeats::answer);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (heard.isEmpty()
                    || !keep(
                            stream,
                            new Pulse.Beat(ByteStreams.READ, question, reply.orElseThrow()))) {
                giveUp(stream);
            }
        }
        return heard;
    }

    private static Optional<Answer> answer(ByteString bytes) {
        return ReplyCodec.fromBytes(bytes.asReadOnlyByteBuffer())
                        instanceof Reply.Answered(Answer answer)
                ? Optional.of(answer)
                : Optional.empty();
    }

    private synchronized Optional<ReadStream> take() {
        Optional<ReadStream> taken = unused;
        unused = Optional.empty();
        return taken;
    }

    private synchronized boolean keep(ReadStream stream, Pulse.Beat beat) {
        if (closed || unused.isPresent()) {
            return false;
        }
        if (!last.equals(Optional.of(beat)) || pulse.filter(Pulse::hasEnded).isPresent()) {
            endRest();
        }
        last = Optional.of(beat);
        unused = Optional.of(stream);
        return true;
    }

    private synchronized void giveUp(ReadStream stream) {
        stream.close();
        endPulse();
        nextStream =
                System.nanoTime()
                        + ThreadLocalRandom.current().nextLong(PAUSE_NANOS, 2 * PAUSE_NANOS);
    }

    private static Holder processOf(Query.Heartbeat heartbeat) {
        return new Holder(heartbeat.server(), heartbeat.nonce());
    }

    /** The peer at this address has answered one that went the usual way. */
    synchronized void answeredBy(String peer, Query.Heartbeat heartbeat) {
        long now = System.nanoTime();
        if (!closed && unused.isEmpty() && now - nextStream >= 0) {
            nextStream = now + PAUSE_NANOS;
            calm.disturb(now);
            unused =
                    Optional.of(
                            new ReadStream(
                                    peer,
                                    tls.map(Supplier::get),
                                    processOf(heartbeat),
                                    this::woken));
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        endPulse();
        take().ifPresent(ReadStream::close);
    }

    private final class Resting implements Pulse.Owner {
        @Override
        public boolean goesOn() {
            return !cutOff.getAsBoolean() && System.nanoTime() - sentAt < 2 * REST.toNanos();
        }

        @Override
        public void answered(Timestamp sent) {}

        /** A frozen leader is not waited for a second time, on the stream. */
        @Override
        public void ended(boolean overdue) {
            if (overdue) {
                take().ifPresent(Heartbeats.this::giveUp);
            }
            woken();
        }
    }
}
