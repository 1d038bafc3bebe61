package io.ashlar.metadata.raft.client;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.QueryCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.MemoizedSupplier;

/**
 * Sends a storage server's heartbeats on a {@link HeartbeatStream} to the peer that answered the
 * previous heartbeat. The stream costs both ends half as much CPU as a call through Ratis' client.
 * If a heartbeat gets no answer on the stream, the caller sends it through Ratis' client, which
 * also finds the current leader. Thread-safe.
 */
public final class HeartbeatSender implements AutoCloseable {
    /**
     * How long to wait for an answer on the stream. If the leader is frozen, this delays the
     * server's failover, and uses up part of the session timeout that the new leader grants.
     */
    public static final Duration TIMEOUT = Duration.ofMillis(100);

    /**
     * The minimum wait before a new stream is opened; jitter may double it. The wait is long
     * because a new leader is busy.
     */
    private static final long REOPEN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Optional<Supplier<SslContext>> tls;
    private final Duration timeout;
    private final BooleanSupplier cutOff;
    private final Optional<SeenLogMarks> seen;
    private Optional<HeartbeatStream> unused = Optional.empty();
    private long nextStream = System.nanoTime();
    private boolean closed;

    /**
     * Creates a sender that has no stream yet.
     *
     * @param cutOff whether the server's other calls to the group are failing. Such a server cannot
     *     do its work, so a surviving stream must not keep its session alive
     */
    public HeartbeatSender(
            Optional<TlsFiles> files,
            Duration timeout,
            BooleanSupplier cutOff,
            Optional<SeenLogMarks> seen) {
        this.seen = seen;
        this.cutOff = cutOff;
        this.tls =
                files.map(present ->
                        MemoizedSupplier.valueOf(() ->
                                GrpcUtil.buildSslContextForClient(ClientSettings.tls(present))));
        this.timeout = timeout;
    }

    /** Returns the leader's answer; empty if the heartbeat must go through Ratis' client. */
    public Optional<Answer> send(Query.Heartbeat heartbeat) {
        return cutOff.getAsBoolean()
                ? Optional.empty()
                : take().flatMap(stream -> send(stream, heartbeat));
    }

    private Optional<Answer> send(HeartbeatStream stream, Query.Heartbeat heartbeat) {
        ByteString plain =
                UnsafeByteOperations.unsafeWrap(QueryCodec.toBytes(new Ask.Of(heartbeat)));
        ByteString request = seen.map(tables -> tables.attachTo(plain)).orElse(plain);
        Optional<Answer> heard = Optional.empty();
        try {
            Optional<ByteString> reply = stream.ask(request, timeout);
            reply.ifPresent(bytes -> seen.ifPresent(tables -> tables.accept(bytes)));
            heard = reply.flatMap(HeartbeatSender::answer);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (heard.isEmpty() || !keep(stream)) {
                discard(stream);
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

    private synchronized Optional<HeartbeatStream> take() {
        Optional<HeartbeatStream> taken = unused;
        unused = Optional.empty();
        return taken;
    }

    private synchronized boolean keep(HeartbeatStream stream) {
        if (closed || unused.isPresent()) {
            return false;
        }
        unused = Optional.of(stream);
        return true;
    }

    private synchronized void discard(HeartbeatStream stream) {
        stream.close();
        nextStream =
                System.nanoTime()
                        + ThreadLocalRandom.current()
                                .nextLong(REOPEN_DELAY_NANOS, 2 * REOPEN_DELAY_NANOS);
    }

    private static Holder processOf(Query.Heartbeat heartbeat) {
        return new Holder(heartbeat.server(), heartbeat.nonce());
    }

    /**
     * Opens a stream, if one is due, to the peer that answered a heartbeat through Ratis' client.
     *
     * @param addressee the trailer that names this peer, to append to each heartbeat
     */
    public synchronized void answeredBy(
            String peer, ByteString addressee, Query.Heartbeat heartbeat) {
        long now = System.nanoTime();
        if (!closed && unused.isEmpty() && now - nextStream >= 0) {
            nextStream = now + REOPEN_DELAY_NANOS;
            unused =
                    Optional.of(
                            new HeartbeatStream(
                                    peer, addressee, tls.map(Supplier::get), processOf(heartbeat)));
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        take().ifPresent(HeartbeatStream::close);
    }
}
