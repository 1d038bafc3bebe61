package io.ashlar.ops.nvmeclient;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * An NVMe/TCP host. Thread-safe, but its methods block, so they must not run on its event loop.
 * They throw a {@link CommandException} if the target is unreachable or refuses, and a {@code
 * StorageException} if it violates the protocol.
 */
public final class Initiator implements AutoCloseable {

    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("nvme-host", true), NioIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final HostOptions host;

    /** Starts the host's event loop. */
    public Initiator(HostOptions host) {
        this.host = host;
    }

    /** Returns the event loop. Commands that are submitted on it need no change of threads. */
    public Executor loop() {
        return loop;
    }

    /** Connects to a subsystem. */
    public Controller connect(HostPort address, String subsystem) {
        Association association = associate(address, subsystem);
        try {
            return Controller.connect(association);
        } catch (RuntimeException e) {
            association.close();
            throw e;
        }
    }

    Association associate(HostPort address, String subsystem) {
        return new Association(loop, host, address, subsystem);
    }

    /** Connects through each address that works, and keeps the path with the best ANA state. */
    public Controller connectToBest(List<HostPort> addresses, String subsystem) {
        List<Controller> paths = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (HostPort address : addresses) {
            try {
                paths.add(connect(address, subsystem));
            } catch (CommandException e) {
                failures.add(Reason.of(e));
            }
        }
        if (paths.isEmpty()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    failures.isEmpty()
                            ? "no server listens for NVMe"
                            : String.join("; ", failures));
        }
        Controller best = Collections.min(paths, Comparator.comparing(Controller::anaState));
        paths.remove(best);
        paths.forEach(Controller::close);
        return best;
    }

    /** Closes all controllers, and stops the event loop. */
    @Override
    public void close() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
