package io.ashlar.ops.attach;

import io.ashlar.common.error.StorageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries one connection of a local client, the kernel's driver or a program, to a server. Two
 * threads copy between the client's socket and the server. The tunnel answers nothing itself, so a
 * completed write or flush means what it does without it.
 *
 * <p>When the client hangs up, it resends its requests on another connection. Their first copies
 * must not reach the server after that (nbd.md, "Client failover"). A third thread therefore resets
 * the server's connection at once, which discards them, even if the other two are blocked.
 */
final class Tunnel {

    /** Sees what passes through a tunnel, and may end it. */
    interface Watch {
        Watch NONE = new Watch() {};

        /** Sees the client's next bytes, even if they are dropped. It must not consume them. */
        default void request(ByteBuffer bytes) {}

        /** Notes that the server has sent bytes. */
        default void reply() {}

        /** Returns whether to give the server up. It is asked often, and must not block. */
        default boolean hasFailed() {
            return false;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(Tunnel.class);

    private static final int BUFFER_BYTES = 64 << 10;
    private static final Duration WATCH_INTERVAL = Duration.ofMillis(500);

    private static final Set<Tunnel> OPEN = ConcurrentHashMap.newKeySet();

    private final NativeSocket local;
    private final NbdConnector.Connection<NativeSocket> server;
    private final Watch watch;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Takes both connections, which it closes when either has ended. */
    Tunnel(NativeSocket local, NbdConnector.Connection<NativeSocket> server, Watch watch) {
        this.local = local;
        this.server = server;
        this.watch = watch;
        OPEN.add(this);
    }

    /** Starts copying in the background. */
    static Tunnel start(NativeSocket local, NbdConnector.Connection<NativeSocket> server) {
        Tunnel tunnel = new Tunnel(local, server, Watch.NONE);
        Thread.ofPlatform()
                .daemon()
                .name("tunnel")
                .start(() -> {
                    MemoryReclaim.exemptThread();
                    tunnel.run();
                });
        return tunnel;
    }

    /** Returns when the tunnels that have failed are closed, as the failover rule requires. */
    static void awaitFailed() {
        OPEN.forEach(Tunnel::hasEnded);
    }

    /** Copies until both connections are closed. */
    void run() {
        ByteBuffer requests = local.allocate(BUFFER_BYTES);
        ByteBuffer replies = local.allocate(BUFFER_BYTES);
        CompletableFuture<Void> copies =
                CompletableFuture.allOf(
                        spawn("tunnel-requests", () -> copyRequests(requests)),
                        spawn("tunnel-replies", () -> copyReplies(replies)));
        try {
            server.socket().resetOnClose();
            while (!local.awaitHangup(WATCH_INTERVAL)) {
                if (watch.hasFailed()) {
                    break;
                }
            }
        } finally {
            local.shutdown();
            server.socket().shutdown();
            copies.whenComplete((_, _) -> close()).join();
        }
    }

    private static CompletableFuture<Void> spawn(String name, Runnable task) {
        return CompletableFuture.runAsync(task, Thread.ofPlatform().daemon().name(name)::start);
    }

    /** After a failed send, the other thread still delivers the replies that have arrived. */
    private void copyRequests(ByteBuffer buffer) {
        try {
            while (true) {
                local.receiveSome(buffer.clear());
                watch.request(buffer.flip());
                // If this process was stopped for a while, the client has given up on what it sent.
                if (!local.isHungUp()) {
                    server.wire().sendAll(buffer);
                }
            }
        } catch (StorageException e) {
            LOG.debug("the tunnel's requests have ended", e);
        }
    }

    private void copyReplies(ByteBuffer buffer) {
        try {
            while (true) {
                server.wire().receiveSome(buffer.clear());
                watch.reply();
                local.sendAll(buffer.flip());
            }
        } catch (StorageException e) {
            LOG.debug("the tunnel's replies have ended", e);
        } finally {
            local.shutdown();
        }
    }

    private synchronized void close() {
        server.close();
        local.close();
        ended.complete(null);
        OPEN.remove(this);
    }

    /** Ends the tunnel, as if its client had hung up. */
    synchronized void end() {
        if (!ended.isDone()) {
            local.shutdown();
        }
    }

    /**
     * Returns whether a side has hung up. If so, it waits until the server's connection is closed.
     */
    boolean hasEnded() {
        synchronized (this) {
            if (!ended.isDone() && !local.isHungUp()) {
                return false;
            }
        }
        ended.join();
        return true;
    }
}
