package io.ashlar.grpc;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.grpc.Context;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gRPC server on a Unix domain socket. Each call runs on a platform thread, because calls block
 * in native code, where virtual threads would occupy all carriers and stall every other call.
 */
public final class UnixServer implements AutoCloseable {

    /** Handles calls concurrently, each on its own thread. */
    @FunctionalInterface
    public interface Service {
        /**
         * Handles a call.
         *
         * @param method the full name, as {@code package.Service/Method}
         * @param responses receives the responses in order; it may block, and throws if the caller
         *     has gone
         * @throws CallFailure the error that ends the call, possibly after some responses
         */
        void stream(String method, byte[] request, Consumer<byte[]> responses);
    }

    private static final Logger LOG = LoggerFactory.getLogger(UnixServer.class);
    private static final long SHUTDOWN_SECONDS = 5;
    private static final long READY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final EventLoopGroup loop;
    private final ExecutorService threads;
    private final Server server;

    private UnixServer(EventLoopGroup loop, ExecutorService threads, Server server) {
        this.loop = loop;
        this.threads = threads;
        this.server = server;
    }

    /**
     * Listens on a socket, and replaces a stale socket file.
     *
     * @throws StorageException if the socket cannot be bound
     */
    public static UnixServer start(Path socket, Service service) {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        ExecutorService threads =
                Executors.newCachedThreadPool(
                        Thread.ofPlatform().daemon().name("grpc-call-", 0).factory());
        Server server =
                NettyServerBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
                        .channelType(EpollServerDomainSocketChannel.class)
                        .withChildOption(ChannelOption.SO_KEEPALIVE, null) // unset this TCP default
                        .bossEventLoopGroup(loop)
                        .workerEventLoopGroup(loop)
                        .executor(threads)
                        .fallbackHandlerRegistry(new AnyMethod(service))
                        .build();
        try {
            Files.createDirectories(socket.toAbsolutePath().getParent());
            Files.deleteIfExists(socket);
            server.start();
        } catch (IOException e) {
            threads.close();
            end(loop);
            throw new StorageException(
                    ErrorCode.IO, "cannot listen on " + socket + ": " + e.getMessage(), e);
        }
        return new UnixServer(loop, threads, server);
    }

    /** Routes every method name to the service, which rejects unknown ones. */
    private static final class AnyMethod extends HandlerRegistry {

        private final Service service;

        AnyMethod(Service service) {
            this.service = service;
        }

        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
            return ServerMethodDefinition.create(
                    // On the wire, a unary call is a stream with one response.
                    PlainBytes.method(name, MethodType.SERVER_STREAMING),
                    ServerCalls.asyncServerStreamingCall(
                            (request, answer) -> call(name, request, answer)));
        }

        private void call(String name, byte[] request, StreamObserver<byte[]> answer) {
            try {
                service.stream(
                        name,
                        request,
                        response -> send((ServerCallStreamObserver<byte[]>) answer, response));
            } catch (CallFailure e) {
                answer.onError(e.status().withDescription(e.getMessage()).asRuntimeException());
                return;
            } catch (RuntimeException e) {
                LOG.error("{} failed", name, e);
                answer.onError(Status.INTERNAL.withDescription(Reason.of(e)).asRuntimeException());
                return;
            }
            answer.onCompleted();
        }

        /**
         * Waits while the caller reads more slowly than the service writes, to bound the buffered
         * responses.
         */
        private static void send(ServerCallStreamObserver<byte[]> answer, byte[] response) {
            // The observer's callbacks cannot run before the handler returns, so this polls.
            while (!answer.isReady() && !Context.current().isCancelled()) {
                LockSupport.parkNanos(READY_POLL_NANOS);
            }
            if (Context.current().isCancelled()) {
                throw new CallFailure(Status.CANCELLED, "the caller has cancelled the call");
            }
            answer.onNext(response);
        }
    }

    /** Waits briefly for calls in flight. */
    @Override
    public void close() {
        server.shutdown();
        try {
            if (!server.awaitTermination(SHUTDOWN_SECONDS, TimeUnit.SECONDS)) {
                server.shutdownNow();
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        threads.shutdownNow();
        end(loop);
    }

    private static void end(EventLoopGroup loop) {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
