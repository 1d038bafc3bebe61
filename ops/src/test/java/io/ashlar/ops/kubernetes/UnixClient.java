package io.ashlar.ops.kubernetes;

import io.ashlar.grpc.CallFailure;
import io.ashlar.grpc.PlainBytes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A gRPC client for blocking calls over a Unix domain socket. */
public final class UnixClient implements AutoCloseable {

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final Duration timeout;
    private final ManagedChannel channel;

    public UnixClient(Path socket, Duration timeout) {
        this.timeout = timeout;
        this.channel =
                NettyChannelBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
                        .channelType(EpollDomainSocketChannel.class)
                        .eventLoopGroup(loop)
                        .overrideAuthority("localhost")
                        .usePlaintext()
                        .withOption(
                                ChannelOption.SO_KEEPALIVE,
                                null) // unset this default, which is for TCP
                        .build();
    }

    public byte[] call(String method, byte[] request) {

        try {
            return ClientCalls.blockingUnaryCall(
                    channel, PlainBytes.method(method, MethodType.UNARY), limit(), request);
        } catch (StatusRuntimeException e) {
            throw failure(method, e);
        }
    }

    public void stream(String method, byte[] request, Consumer<byte[]> responses) {
        ClientCall<byte[], byte[]> call =
                channel.newCall(PlainBytes.method(method, MethodType.SERVER_STREAMING), limit());
        try {
            ClientCalls.blockingServerStreamingCall(call, request).forEachRemaining(responses);
        } catch (StatusRuntimeException e) {
            throw failure(method, e);
        } finally {
            call.cancel("the caller has stopped reading", null); // no effect on a finished call
        }
    }

    private CallOptions limit() {
        return CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static CallFailure failure(String method, StatusRuntimeException e) {
        return new CallFailure(
                e.getStatus().getCode().toStatus(),
                Optional.ofNullable(e.getStatus().getDescription()).orElse(method));
    }

    @Override
    public void close() {
        channel.shutdownNow();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
