package io.ashlar.metadata.raft.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * Defines the gRPC service that a peer offers beside Ratis' own. Its messages are plain bytes, and
 * each request gets one reply.
 */
public final class ByteStreams {
    public static final String SERVICE = "ashlar.Metadata";

    /** The stream that carries a storage server's heartbeats. */
    public static final MethodDescriptor<ByteString, ByteString> READ = method("Read");

    /** A fixed flow-control window turns off the pings with which gRPC would tune it. */
    private static final int WINDOW_BYTES = 1 << 20;

    private ByteStreams() {}

    private static MethodDescriptor<ByteString, ByteString> method(String name) {
        return MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(SERVICE + "/" + name)
                .build();
    }

    /**
     * Returns a builder for a channel whose listeners run on its event loop, and must not block.
     */
    public static NettyChannelBuilder channel(String peer, Optional<SslContext> tls) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(peer)
                        .proxyDetector(_ -> null)
                        .directExecutor()
                        .disableRetry()
                        .flowControlWindow(WINDOW_BYTES);
        return tls.map(builder::sslContext).orElseGet(builder::usePlaintext);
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
