package io.ashlar.dataplane.loop;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The Netty transport that event loops and sockets use. Epoll is preferred, because every disk
 * completion wakes a loop from another thread, and that takes six more system calls with NIO.
 */
public enum Transport {
    EPOLL(
            EpollSocketChannel.class,
            EpollServerSocketChannel.class,
            EpollServerDomainSocketChannel.class),
    NIO(NioSocketChannel.class, NioServerSocketChannel.class, NioServerDomainSocketChannel.class);

    private final Class<? extends Channel> connecting;
    private final Class<? extends ServerChannel> listening;
    private final Class<? extends ServerChannel> listeningLocally;

    Transport(
            Class<? extends Channel> connecting,
            Class<? extends ServerChannel> listening,
            Class<? extends ServerChannel> listeningLocally) {
        this.connecting = connecting;
        this.listening = listening;
        this.listeningLocally = listeningLocally;
    }

    /** Returns epoll if it is available, and NIO otherwise. */
    public static Transport best() {
        return Epoll.isAvailable() ? EPOLL : NIO;
    }

    /** Returns the transport of the given loops. */
    public static Transport of(EventLoopGroup loops) {
        return loops instanceof IoEventLoopGroup group && group.isIoType(EpollIoHandler.class)
                ? EPOLL
                : NIO;
    }

    /**
     * Creates event loops that can run short disk calls on their own threads ({@link GuardedLoop}).
     * The caller must shut the loops down.
     */
    public EventLoopGroup loops(int count) {
        return new MultiThreadIoEventLoopGroup(
                count, new DefaultThreadFactory("loop"), handlers()) {
            @Override
            protected IoEventLoop newChild(Executor threads, IoHandlerFactory io, Object... none) {
                return new GuardedLoop(this, threads, io);
            }
        };
    }

    /**
     * Creates event loops that never run disk calls on their own threads. The caller must shut the
     * loops down.
     */
    public EventLoopGroup plainLoops(int count) {
        return new MultiThreadIoEventLoopGroup(
                count, new DefaultThreadFactory("loop"), handlers()) {
            @Override
            protected IoEventLoop newChild(Executor threads, IoHandlerFactory io, Object... none) {
                return new SingleThreadIoEventLoop(
                        this,
                        threads,
                        io,
                        Integer.MAX_VALUE,
                        RejectedExecutionHandlers.reject(),
                        TimeUnit.NANOSECONDS.toMillis(GuardedLoop.TASKS_NANOS));
            }
        };
    }

    private IoHandlerFactory handlers() {
        return switch (this) {
            case EPOLL -> EpollIoHandler.newFactory();
            case NIO -> NioIoHandler.newFactory();
        };
    }

    /** Returns the channel class for outgoing TCP connections. */
    public Class<? extends Channel> connecting() {
        return connecting;
    }

    /** Returns the channel class that listens on this kind of address: TCP or a unix socket. */
    public Class<? extends ServerChannel> listening(SocketAddress address) {
        return address instanceof UnixDomainSocketAddress ? listeningLocally : listening;
    }

    /** Converts an address to the type that this transport's channels accept. */
    public SocketAddress address(SocketAddress address) {
        return this == EPOLL && address instanceof UnixDomainSocketAddress unix
                ? new DomainSocketAddress(unix.getPath().toFile())
                : address;
    }
}
