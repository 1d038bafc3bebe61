package io.ashlar.ops.nvmeclient;

import static io.ashlar.ops.nvmeclient.Fields.require;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The connections between a host and one controller. They end together. Thread-safe, but methods
 * that wait for a reply must not be called on the event loop.
 */
final class Association {

    private static final int ADMIN_ENTRIES = 32;
    private static final int ADMIN_CAPSULE_DATA_BYTES = 8192;
    private static final int ANY_CONTROLLER = 0xffff;
    private static final int RECEIVE_BYTES = 256 << 10;
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(60);

    private static final int CAPABILITIES = 0x00;
    private static final int VERSION = 0x08;
    private static final int CONFIGURATION = 0x14;
    private static final int STATUS = 0x1c;

    /** Submission queue entries of 64 bytes, and completion queue entries of 16 bytes. */
    private static final int ENTRY_SIZES = (6 << 16) | (4 << 20);

    private final EventLoop loop;
    private final HostOptions host;
    private final HostPort address;
    private final String subsystem;
    private final List<QueuePair> queues = new CopyOnWriteArrayList<>();
    private volatile boolean closed;
    private volatile Optional<Throwable> failure = Optional.empty();
    private int controllerId = ANY_CONTROLLER;
    private int maxEntries;

    Association(EventLoop loop, HostOptions host, HostPort address, String subsystem) {
        this.loop = loop;
        this.host = host;
        this.address = address;
        this.subsystem = subsystem;
    }

    /** Connects the admin queue, enables the controller, and returns its Identify data. */
    ByteBuffer enable() {
        controllerId = (int) connect(0, ADMIN_ENTRIES, ADMIN_CAPSULE_DATA_BYTES) & 0xffff;
        call("Property Set", Command.setProperty(CONFIGURATION, ENTRY_SIZES));
        long capabilities = call("Property Get", Command.getProperty(CAPABILITIES, true)).result;
        maxEntries = (int) (capabilities & 0xffff) + 1;
        call("Property Set", Command.setProperty(CONFIGURATION, ENTRY_SIZES | 1));
        long deadline = System.nanoTime() + ADMIN_TIMEOUT.toNanos();
        while ((call("Property Get", Command.getProperty(STATUS, false)).result & 1) == 0) {
            require(System.nanoTime() - deadline < 0, "the controller does not become ready");
        }
        call("Property Get", Command.getProperty(VERSION, false));
        ByteBuffer identity = fetch("Identify", Command.identify(1, 0));
        require(Fields.u16(identity, 78) == controllerId, "Identify has another controller id");
        require(Fields.text(identity, 768, 256).equals(subsystem), "Identify has another NQN");
        scheduleKeepAlive();
        return identity;
    }

    HostPort address() {
        return address;
    }

    int controllerId() {
        return controllerId;
    }

    /** Connects the I/O queue with the number 1. */
    void connectIoQueue(int entries, int capsuleDataBytes) {
        connect(1, Math.min(entries, maxEntries), capsuleDataBytes);
    }

    private long connect(int number, int entries, int capsuleDataBytes) {
        Channel channel = new NioSocketChannel();
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(RECEIVE_BYTES));
        QueuePair queue =
                new QueuePair(channel, host.digests(), entries, capsuleDataBytes, this::end);
        host.tlsKey()
                .ifPresent(key ->
                        channel.pipeline().addLast(new HostTls(key.derive(host.nqn(), subsystem))));
        channel.pipeline().addLast(queue);
        loop.register(channel).syncUninterruptibly();
        queues.add(queue);
        if (closed || !channel.connect(address.resolve()).awaitUninterruptibly().isSuccess()) {
            close();
        }
        await("connecting", queue.initialized);
        Command connect = Command.connect(host, subsystem, controllerId, number, entries);
        await("Connect", submit(number, connect));
        return connect.result;
    }

    /** Submits a command to a queue. The admin queue has the number 0. */
    CompletableFuture<Status> submit(int queue, Command command) {
        Optional<Throwable> cause = failure;
        if (cause.isPresent()) {
            command.completion.completeExceptionally(cause.get());
        } else if (closed) {
            command.completion.complete(Status.ABORTED_BY_HOST);
        } else if (loop.inEventLoop()) {
            queues.get(queue).submit(command);
        } else {
            loop.execute(() -> queues.get(queue).submit(command));
        }
        return command.completion;
    }

    /** Executes an admin command that must succeed. */
    Command call(String name, Command command) {
        await(name, submit(0, command));
        return command;
    }

    /** Executes an admin command that must succeed, and returns its data. */
    ByteBuffer fetch(String name, Command command) {
        return Fields.of(call(name, command).fromController);
    }

    /**
     * Submits an admin command, and runs an action on the loop if it succeeds. Like Linux, the host
     * gives up the controller if such a command fails.
     */
    void whenDone(Command command, Runnable action) {
        whenDone(command, _ -> false, action);
    }

    /** Like {@link #whenDone(Command, Runnable)}, but does nothing after a harmless failure. */
    void whenDone(Command command, Predicate<Status> harmless, Runnable action) {
        CompletableFuture<?> _ =
                submit(0, command)
                        .thenAcceptAsync(
                                status -> {
                                    if (status.succeeded()) {
                                        action.run();
                                    } else if (!harmless.test(status)) {
                                        close();
                                    }
                                },
                                loop)
                        .exceptionally(cause -> {
                            end(Optional.of(cause));
                            return null;
                        });
    }

    private void await(String name, CompletableFuture<Status> completion) {
        Status status;
        try {
            status =
                    completion
                            .completeOnTimeout(
                                    Status.ABORTED_BY_HOST,
                                    ADMIN_TIMEOUT.toMillis(),
                                    TimeUnit.MILLISECONDS)
                            .join();
        } catch (CompletionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw StorageException.io(address.toString(), cause);
        }
        if (!status.succeeded()) {
            throw new CommandException(address + ": " + name, status);
        }
    }

    private void scheduleKeepAlive() {
        long millis = host.keepAlive().toMillis() / 2;
        if (millis > 0 && !closed) {
            Future<?> _ = loop.schedule(this::keepAlive, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void keepAlive() {
        long millis = host.keepAlive().toMillis();
        Future<?> timeout = loop.schedule(this::close, millis, TimeUnit.MILLISECONDS);
        whenDone(
                Command.keepAlive(),
                () -> {
                    timeout.cancel(false);
                    scheduleKeepAlive();
                });
    }

    boolean closed() {
        return closed;
    }

    /** Closes all connections without notifying the controller first, and waits for that. */
    void close() {
        if (loop.inEventLoop()) {
            end(Optional.empty());
        } else if (!loop.isShuttingDown()) {
            loop.submit(() -> end(Optional.empty())).awaitUninterruptibly();
        }
    }

    private void end(Optional<Throwable> cause) {
        if (!closed) {
            failure = cause;
            closed = true;
        }
        // 1. No queue sends any more. 2. Only then may callers repeat their commands elsewhere.
        // Otherwise the host could answer a challenge on a path that it has abandoned.
        queues.forEach(QueuePair::close);
        queues.forEach(queue -> queue.abortCommands(failure));
    }
}
