package io.ashlar.metadata.raft.client;

import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.raft.protocol.ByteStreams;
import io.ashlar.metadata.raft.protocol.StreamHeaders;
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
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** The client's end of a long-lived gRPC stream to one peer. It carries one request at a time. */
final class HeartbeatStream implements AutoCloseable {
    private final ByteString addressee;
    private final ManagedChannel channel;
    private final ClientCall<ByteString, ByteString> call;

    /** An empty element marks the end of the stream. */
    private final BlockingQueue<Optional<ByteString>> answers = new LinkedBlockingQueue<>();

    /** Starts connecting, on behalf of the server process that will send the heartbeats. */
    HeartbeatStream(String peer, ByteString addressee, Optional<SslContext> tls, Holder process) {
        this.addressee = addressee;

        channel = ByteStreams.channel(peer, tls).build();
        call = channel.newCall(ByteStreams.READ, CallOptions.DEFAULT);
        call.start(new Listener(), StreamHeaders.of(process));
        call.request(1);
    }

    /** Sends a request and waits for the reply. After an empty result the stream is unusable. */
    Optional<ByteString> ask(ByteString request, Duration timeout) throws InterruptedException {
        if (!answers.isEmpty()) {
            return Optional.empty();
        }
        call.sendMessage(request.concat(addressee));
        return Objects.requireNonNullElse(
                answers.poll(timeout.toNanos(), TimeUnit.NANOSECONDS), Optional.empty());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private final class Listener extends ClientCall.Listener<ByteString> {

        @Override
        public void onMessage(ByteString message) {
            if (answers.isEmpty()) {
                call.request(1);
            }
            answers.add(Optional.of(message));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            answers.add(Optional.empty());
        }
    }
}
