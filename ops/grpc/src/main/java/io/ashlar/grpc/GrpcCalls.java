package io.ashlar.grpc;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.rpc.Rpc;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Implements {@link Rpc} with grpc-java over Linux Unix domain sockets. Loaded as a service. */
public final class GrpcCalls implements Rpc {

    /** For the service loader. */
    public GrpcCalls() {}

    @Override
    public Server serve(Path socket, Service service) {
        try {
            Files.createDirectories(socket.toAbsolutePath().getParent());
            Files.deleteIfExists(socket);
            return UnixServer.start(socket, service);
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IO, "cannot listen on " + socket + ": " + e.getMessage(), e);
        }
    }

    @Override
    public Client connect(Path socket, Duration timeout) {
        return new UnixClient(socket, timeout);
    }

    static EventLoopGroup loop() {
        return new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    }

    static void end(EventLoopGroup loop) {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
