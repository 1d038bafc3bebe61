package io.ashlar.ops.cluster;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Liveness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the metadata group that this process still runs, from a thread of its own. A heartbeat that
 * fails is not repeated.
 */
public final class Heartbeats implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);

    /** It exceeds the time for which a process that was killed still counts as running. */
    private static final Duration WAIT = Liveness.TIMEOUT.plus(Liveness.INTERVAL);

    private final CountDownLatch closed = new CountDownLatch(1);

    public Heartbeats(ClusterAccess cluster, Consumer<MetadataClient> send) {
        Thread.startVirtualThread(() -> {
            while (pause()) {
                try {
                    send.accept(cluster);
                } catch (StorageException e) {
                    LOG.debug("a heartbeat failed", e);
                }
            }
        });
    }

    /** Waits for the next heartbeat, and returns false if there is none. */
    private boolean pause() {
        try {
            return !closed.await(Liveness.INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The name of this process in lists of rewrites and holds. */
    public static String owner() {
        String host;
        try {
            host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException _) {
            host = "an unknown host";
        }
        return "process " + ProcessHandle.current().pid() + " on " + host;
    }

    /**
     * Repeats a request while it is refused because of a process that may have been killed just
     * now.
     */
    public static <T> T outwait(Supplier<T> request) {
        return Polling.retry(WAIT, Set.of(ErrorCode.HELD), request);
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
