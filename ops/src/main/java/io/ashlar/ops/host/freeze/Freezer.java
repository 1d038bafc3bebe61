package io.ashlar.ops.host.freeze;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.volume.OwnerRequest;
import io.ashlar.ops.attach.ClientMachine;
import io.ashlar.ops.attach.NbdCluster;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the snapshots that need this process's volumes frozen, on a thread of its own, and
 * starts a {@link FreezeRound} for them. It asks the cluster nothing while it has no volumes.
 * Thread-safe.
 */
public final class Freezer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Freezer.class);

    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(2);

    /** A server's list may still have a snapshot whose round has ended. */
    private static final int MAX_REMEMBERED = 4096;

    private final NbdCluster cluster;
    private final FreezeScript script;
    private final List<Freezable> owned = new CopyOnWriteArrayList<>();
    private final Set<FreezeRequest> running = ConcurrentHashMap.newKeySet();
    private final SequencedSet<SnapshotId> begun = new LinkedHashSet<>();
    private volatile boolean closed;

    private Freezer(NbdCluster cluster, FreezeScript script) {
        this.cluster = cluster;
        this.script = script;
    }

    public static Freezer start(NbdCluster cluster, FreezeScript script) {
        Freezer freezer = new Freezer(cluster, script);
        Thread.ofPlatform().daemon().name("freezer").start(freezer::run);
        return freezer;
    }

    public NbdCluster cluster() {
        return cluster;
    }

    /** Freezes a volume for its snapshots, until it is removed as often as it was added. */
    public void add(Freezable volume) {
        owned.add(volume);
    }

    public void remove(Freezable volume) {
        owned.remove(volume);
    }

    private void run() {
        while (!closed) {
            try {
                if (!owned.isEmpty()) {
                    poll();
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            } catch (StorageException e) {
                LOG.debug("cannot ask for freezes", e);
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
            }
        }
    }

    private void poll() {
        List<FreezeRequest> requests =
                cluster.ask(new OwnerRequest.AwaitFreezes(ClientMachine.boot())).stream()
                        .flatMap(line -> FreezeRequest.parse(line, owned).stream())
                        .filter(request -> !begun.contains(request.snapshot()))
                        .toList();
        for (List<FreezeRequest> batch : FreezeRequest.batches(requests)) {
            if (running.stream().noneMatch(other -> batch.stream().anyMatch(other::belongsWith))) {
                start(batch);
            }
        }
        while (begun.size() > MAX_REMEMBERED) {
            begun.removeFirst();
        }
    }

    private void start(List<FreezeRequest> batch) {
        running.addAll(batch);
        batch.forEach(request -> begun.add(request.snapshot()));
        Thread.ofPlatform()
                .daemon()
                .name("freeze")
                .start(() -> {
                    try {
                        new FreezeRound(cluster::ask, script, batch).run();
                    } finally {
                        batch.forEach(running::remove);
                    }
                });
    }

    @Override
    public void close() {
        closed = true;
    }
}
