package io.ashlar.metadata.raft.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** The gRPC streams that a peer offers beside those of Ratis: plain bytes, one answer each. */
public final class ByteStreams {
    public static final String SERVICE = "ashlar.Metadata";

    /** For a server's heartbeats: {@link HeartbeatStreamHandler}. */
    public static final MethodDescriptor<ByteString, ByteString> READ = method("Read");

    /** A window that is stated is not measured, with pings. */
    private static final int WINDOW_BYTES = 1 << 20;

    private ByteStreams() {}

    private static MethodDescriptor<ByteString, ByteString> method(String name) {
        return MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(SERVICE + "/" + name)
                .build();
    }

    /** Of a channel whose listeners run on its event loop, and must not block. */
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
