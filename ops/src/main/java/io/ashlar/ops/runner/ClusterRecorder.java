package io.ashlar.ops.runner;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.backup.ClusterState;
import io.ashlar.ops.backup.PromotedBackups;
import io.ashlar.ops.backup.Schedules;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.ClusterRecord;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.backup.store.SharedStores;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.work.PeriodicTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the cluster's record current in each store that has its backups, and lets promoted replicas
 * take over their backups. Every runner does this, so that it needs no claim. Each store is updated
 * on a thread of its own, so one that hangs delays no other. Thread-safe.
 */
final class ClusterRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterRecorder.class);

    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMinutes(1);

    /** Backups check the stored record this often, although nothing has changed. */
    private static final Duration RECHECK = Duration.ofMinutes(15);

    /** Each volume beyond this number delays the next copy of the tables. */
    private static final int FEW_VOLUMES = 500;

    private static final Duration DELAY_PER_VOLUME = Duration.ofMillis(5);

    private record Read(ClusterState state, long appliedIndex, long validUntilNanos) {}

    /** What a store was last told. */
    private record Told(ClusterRecord record, List<String> promotions, boolean hasBackups) {

        static Told of(ClusterState state, BackupStoreAccess store) {
            return new Told(
                    state.record(), PromotedBackups.pending(state), state.hasBackupsIn(store));
        }
    }

    private record Saved(ClusterRecord record, long atNanos) {}

    private final ClusterAccess cluster;
    private final LongSupplier nanos;
    private final PeriodicTask task;

    /** A store that fails here must not make backups fail without trying. */
    private final SharedStores stores = new SharedStores(() -> true);

    private final Map<BackupStoreAccess, Told> polled = new ConcurrentHashMap<>();
    private final Map<BackupStoreAccess, Saved> saved = new ConcurrentHashMap<>();
    private final Map<BackupStoreAccess, Long> failedNanos = new ConcurrentHashMap<>();
    private final Map<BackupStoreAccess, Thread> updates = new ConcurrentHashMap<>();
    private Optional<Read> last = Optional.empty();

    ClusterRecorder(ClusterAccess cluster, LongSupplier nanos) {
        this.cluster = cluster;
        this.nanos = nanos;
        this.task =
                PeriodicTask.every("record the cluster in its backup stores", INTERVAL, this::poll);
    }

    void start() {
        task.start();
    }

    /** Stores the record after a backup, even if the store has none yet. */
    void save(Backups backups, BackupStoreAccess store) {
        ClusterState state = current();
        Saved told = saved.get(store);
        if ((told == null
                        || !told.record.equals(state.record())
                        || nanos.getAsLong() - told.atNanos > RECHECK.toNanos())
                && state.saveTo(backups, store)) {
            saved.put(store, new Saved(state.record(), nanos.getAsLong()));
        }
    }

    private synchronized ClusterState current() {
        if (last.filter(read -> nanos.getAsLong() - read.validUntilNanos < 0).isEmpty()) {
            long index =
                    cluster.ask(new Query.ShowStatus(true), Answer.Status.class).appliedIndex();
            if (last.filter(read -> read.appliedIndex == index).isEmpty()) {
                ClusterState state = ClusterState.read(cluster);
                long delay =
                        DELAY_PER_VOLUME.toNanos()
                                * (state.record().volumes().size() - FEW_VOLUMES);
                last = Optional.of(new Read(state, index, nanos.getAsLong() + delay));
            }
        }
        return last.orElseThrow().state;
    }

    /** Starts the updates that are due, and returns their threads. */
    List<Thread> poll() {
        updates.values().removeIf(thread -> !thread.isAlive());
        if (!hasStores()) {
            return List.of();
        }
        ClusterState state = current();
        for (BackupStoreAccess store : state.stores()) {
            if (isDue(store, state)) {
                updates.computeIfAbsent(
                        store,
                        _ ->
                                Thread.ofPlatform()
                                        .daemon()
                                        .name("cluster record")
                                        .start(() -> update(store, state)));
            }
        }
        return List.copyOf(updates.values());
    }

    /** Spares a cluster without backups the copies of its tables. */
    private synchronized boolean hasStores() {
        return last.filter(read -> !read.state.stores().isEmpty()).isPresent()
                || !new NamedStores(cluster).list().isEmpty()
                || !new Schedules(cluster, ScheduleSettings.Kind.BACKUP).all().isEmpty();
    }

    private boolean isDue(BackupStoreAccess store, ClusterState state) {
        Long failed = failedNanos.get(store);

        return failed != null
                ? nanos.getAsLong() - failed > RETRY.toNanos()
                : !Told.of(state, store).equals(polled.get(store));
    }

    private void update(BackupStoreAccess store, ClusterState state) {
        try (Backups backups = stores.use(() -> store.open(cluster, /* uncached= */ false))) {
            boolean used =
                    state.hasBackupsIn(store) || backups.records(state.id().toString()).exist();
            boolean current = !used || state.saveTo(backups, store);
            new PromotedBackups(cluster, state, store, backups, LOG::warn).takeOver();
            if (current) {
                polled.put(store, Told.of(state, store));
            }
            failedNanos.remove(store);
        } catch (RuntimeException e) {
            if (failedNanos.put(store, nanos.getAsLong()) == null) {
                LOG.warn("cannot record the cluster in {}: {}", store.location(), e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        task.close();
        updates.values().forEach(Thread::interrupt);
    }
}
