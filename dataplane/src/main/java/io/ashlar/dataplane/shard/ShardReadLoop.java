package io.ashlar.dataplane.shard;

import io.ashlar.dataplane.loop.GuardedLoop;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.store.ReadLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.concurrent.Future;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Lets devices read from the disk on a shard's event loop. */
public final class ShardReadLoop implements ReadLoop {
    private final GuardedLoop loop;
    private final Map<Class<?>, Object> shared = new HashMap<>();

    private ShardReadLoop(GuardedLoop loop) {
        this.loop = loop;
    }

    /** Returns the loop itself unless it has a guard and uses epoll. */
    public static Executor of(EventLoop loop) {
        return loop instanceof GuardedLoop guarded && Transport.of(loop) == Transport.EPOLL
                ? new ShardReadLoop(guarded)
                : loop;
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public boolean watch(int eventDescriptor, Runnable signalled, Runnable closed) {
        if (loop.isShuttingDown()) {
            return false;
        }
        Future<IoRegistration> registered =
                loop.register(new Watch(new FileDescriptor(eventDescriptor), signalled, closed));
        try {
            // Edge-triggered, so that the eventfd need not be read.
            return registered.isSuccess()
                    && registered.getNow().submit(EpollIoOps.EPOLLIN.with(EpollIoOps.EPOLLET))
                            != -1;
        } catch (UncheckedIOException _) {
            registered.getNow().cancel();
            return false;
        }
    }

    @Override
    public void lendSoon(Runnable call, Runnable declined) {
        loop.lendSoon(call, declined);
    }

    @Override
    public <T> T shared(Class<T> type, Function<ReadLoop, T> create) {
        return type.cast(shared.computeIfAbsent(type, _ -> create.apply(this)));
    }

    private record Watch(FileDescriptor fd, Runnable signalled, Runnable closed)
            implements EpollIoHandle {
        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            signalled.run();
        }

        @Override
        public void close() {
            closed.run();
        }
    }
}
