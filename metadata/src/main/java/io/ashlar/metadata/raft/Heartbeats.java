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
import java.util.function.Supplier;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.MemoizedSupplier;

/**
 * The short way of a server's heartbeats: a {@link ReadStream} to the peer that answered the last
 * one. A call through Ratis' client costs both ends twice as much; it finds the leader, and takes
 * every heartbeat that is not answered here. Thread-safe.
 */
final class Heartbeats implements AutoCloseable {
    /** A leader that is frozen costs this more, out of the term that its successor grants. */
    static final Duration PATIENCE = Duration.ofMillis(100);

    /**
     * After a stream, up to twice as long: an earlier version refuses each, and a new leader is
     * busy.
     */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Optional<Supplier<SslContext>> tls;
    private final Duration patience;
    private final Calm calm;
    private final AtomicReference<Optional<Runnable>> resting =
            new AtomicReference<>(Optional.empty());
    private long answeredAt = System.nanoTime();
    private Optional<ReadStream> unused = Optional.empty();
    private long nextStream = System.nanoTime();
    private boolean rested;
    private boolean closed;

    /**
     * Begins without a stream.
     *
     * @param awake how long a server does not rest after news, or after a heartbeat that was late
     */
    Heartbeats(Optional<TlsFiles> files, Duration patience, Duration awake) {
        this.calm = new Calm(awake, System.nanoTime());
        this.tls =
                files.map(those ->
                        MemoizedSupplier.valueOf(
                                () -> GrpcUtil.buildSslContextForClient(Settings.tls(those))));
        this.patience = patience;
    }

    /** The leader's answer; empty if the heartbeat has to go the usual way. */
    Optional<Answer> send(Query.Heartbeat heartbeat) {
        resting.set(Optional.empty());
        return take().flatMap(stream -> send(stream, heartbeat));
    }

    /** See {@link MetadataClient#rest}. */
    synchronized Duration rest(Holder process, Runnable wake) {
        resting.set(Optional.of(wake)); // first: news from now on finds it
        if (unused.isPresent() && calm.holds(System.nanoTime())) {
            rested = true;
            return unused.get().rest(process);
        }
        resting.set(Optional.empty());
        return Duration.ZERO;
    }

    private void woken() {
        calm.disturb(System.nanoTime());
        resting.getAndSet(Optional.empty()).ifPresent(Runnable::run);
    }

    private Optional<Answer> send(ReadStream stream, Query.Heartbeat heartbeat) {
        Optional<Answer> heard = Optional.empty();
        try {
            ByteString question =
                    UnsafeByteOperations.unsafeWrap(QueryCodec.toBytes(new Ask.Of(heartbeat)));
            heard = stream.ask(question, patience).flatMap(Heartbeats::answer);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (heard.isEmpty() || !keep(stream, processOf(heartbeat))) {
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

    private synchronized boolean keep(ReadStream stream, Holder process) {
        long now = System.nanoTime();
        Duration pause = stream.rest(process).dividedBy(rested ? 1 : 2); // a rest skips one
        if (now - answeredAt > pause.plus(patience).toNanos()) {
            calm.disturb(now); // a machine that is this late needs all of the session's term
        }
        answeredAt = now;
        rested = false;
        if (closed || unused.isPresent()) {
            return false;
        }
        unused = Optional.of(stream);
        return true;
    }

    private synchronized void giveUp(ReadStream stream) {
        stream.close();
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
        take().ifPresent(ReadStream::close);
    }
}
