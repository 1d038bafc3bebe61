package io.ashlar.metadata.raft;

import io.ashlar.metadata.model.Holder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** A gRPC stream to one peer that stays open, for one question at a time. */
final class ReadStream implements AutoCloseable {
    static final String SERVICE = "ashlar.Metadata";
    static final MethodDescriptor<ByteString, ByteString> METHOD =
            MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(SERVICE + "/Read")
                    .build();

    /** A window that is stated is not measured, with pings. */
    private static final int WINDOW_BYTES = 1 << 20;

    private final ManagedChannel channel;
    private final ClientCall<ByteString, ByteString> call;

    /** An empty one is the stream's end. */
    private final BlockingQueue<Optional<ByteString>> answers = new LinkedBlockingQueue<>();

    private final Holder process;
    private final Runnable woken;
    private volatile Duration rest = Duration.ZERO;

    /**
     * Begins to connect.
     *
     * @param process whose heartbeats it is for
     * @param woken called when the peer has news, and when the stream has ended; must not block
     */
    ReadStream(String peer, Optional<SslContext> tls, Holder process, Runnable woken) {
        this.process = process;
        this.woken = woken;
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(peer)
                        .proxyDetector(_ -> null)
                        .directExecutor()
                        .disableRetry()
                        .flowControlWindow(WINDOW_BYTES);
        channel = tls.map(builder::sslContext).orElseGet(builder::usePlaintext).build();
        call = channel.newCall(METHOD, CallOptions.DEFAULT);
        call.start(new Listener(), StreamTerms.of(process));
        call.request(1);
    }

    /** Empty if no answer came in time: the stream is of no more use then. */
    Optional<ByteString> ask(ByteString question, Duration patience) throws InterruptedException {
        if (!answers.isEmpty()) {
            return Optional.empty();
        }
        call.sendMessage(question);
        return Objects.requireNonNullElse(
                answers.poll(patience.toNanos(), TimeUnit.NANOSECONDS), Optional.empty());
    }

    /** How long the peer lets that process wait between two heartbeats; may be zero. */
    Duration rest(Holder whose) {
        return whose.equals(process) ? rest : Duration.ZERO;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private final class Listener extends ClientCall.Listener<ByteString> {
        @Override
        public void onHeaders(Metadata headers) {
            rest = StreamTerms.rest(headers);
        }

        @Override
        public void onMessage(ByteString message) {
            if (message.equals(StreamTerms.WAKE)) {
                call.request(1);
                woken.run();
                return;
            }
            if (answers.isEmpty()) {
                call.request(1);
            }
            answers.add(Optional.of(message));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            answers.add(Optional.empty());
            woken.run();
        }
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<ByteString> {
        @Override
        public InputStream stream(ByteString bytes) {
            return bytes.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
            try {
                return ByteString.readFrom(stream);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
