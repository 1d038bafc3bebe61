package io.ashlar.ops.runner;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VerificationRow.Damage;
import io.ashlar.metadata.model.VerificationRow.Pass;
import io.ashlar.ops.backup.StoreVerifications;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.VolumeScan;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.replication.BandwidthLimit;
import io.ashlar.ops.work.Outcome;
import io.ashlar.ops.work.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A few minutes of a store's periodic verification. It checks whether known damage has ended, and
 * then continues the pass. It records its position after each step, and opens the store again for
 * the next, so that a disk that is no longer mounted does not look like a store without backups.
 * The result is the text of its failure.
 */
final class VerificationTask extends Task<VerificationRow, String> {
    /** Each step reads the volume's maps again, so it lasts until it has read this much more. */
    private static final int DATA_PER_MAP_BYTE = 10;

    /**
     * What the tasks of a runner share.
     *
     * @param length the time after which a task ends with its current step
     */
    record Context(
            ClusterAccess cluster, Function<BackupStoreAccess, Backups> stores, Duration length) {
        static Context of(ClusterAccess cluster) {
            return new Context(
                    cluster,
                    store -> store.open(cluster, /* uncached= */ true),
                    Duration.ofMinutes(5));
        }
    }

    private final Context context;
    private final StoreVerifications rows;
    private final int share;
    private final AtomicLong bytesRead = new AtomicLong();
    private final BandwidthLimit limit = new BandwidthLimit(0, System.nanoTime());
    private List<String> keySources = List.of();
    private VerificationRow row;
    private long nowMillis;

    /** {@code share} is the number of stores that take turns with this one, including itself. */
    VerificationTask(VerificationRow row, int share, Context context) {
        super("verification of", row.location(), List.of(row.claim(), row.settings()), row);
        this.context = context;
        this.rows = new StoreVerifications(context.cluster());
        this.share = share;
        this.row = row;
    }

    @Override
    protected String run() {
        long startNanos = System.nanoTime();
        keySources = keySources();
        record(current -> current);
        recheckDamage();
        if (!row.isPassDue(nowMillis)) {
            return "";
        }
        List<String> volumes = volumes();
        if (row.pass().isEmpty()) {
            long total = withStore(store -> totalBytes(store, volumes));
            Pass first = new Pass(arguments().claim().atMillis(), total, 0, "", 0);
            record(current -> current.with(first));
        }
        String from = row.pass().map(Pass::volume).orElse("");
        for (String volume : volumes.stream().filter(name -> name.compareTo(from) >= 0).toList()) {
            boolean more = true;
            while (more && row.pass().isPresent()) { // a manual verification ends the pass
                more = step(volume, row.pass().get());
                if (System.nanoTime() - startNanos >= context.length().toNanos()) {
                    return "";
                }
            }
        }
        var _ = volumes(); // the store must still be there
        record(current ->
                current.pass()
                        .map(pass -> current.verifiedAsOf(pass.startMillis()))
                        .orElse(current));
        return "";
    }

    /** In a store that is not registered, each schedule may have its own key. */
    private List<String> keySources() {
        if (!row.store().isEmpty()) {
            return List.of(StoreReference.toStore(row.store()));
        }
        return context
                .cluster()
                .ask(new Query.ListJobs(List.of()), Answer.Jobs.class)
                .jobs()
                .stream()
                .map(JobRow::task)
                .filter(task -> task.store().equals(row.location()))
                .map(BackupTask::keyFile)
                .distinct()
                .toList();
    }

    private List<String> volumes() {
        return withStore(store -> store.volumes().stream().sorted().toList());
    }

    private static long totalBytes(Backups store, List<String> volumes) {
        return volumes.stream()
                .mapToLong(volume -> ifAccessible(() -> store.scan(volume).packBytes()).orElse(0L))
                .sum();
    }

    private static <R> Optional<R> ifAccessible(Supplier<R> read) {
        try {
            return Optional.of(read.get());
        } catch (StorageException e) {
            if (!VolumeScan.isInaccessible(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Reads a part of a volume's backups, and returns whether there is more. */
    private boolean step(String volume, Pass pass) {
        int first = volume.equals(pass.volume()) ? pass.part() : 0;
        long before = bytesRead.get();
        OptionalInt next =
                withVolume(volume, (scan, key) -> read(volume, scan, key, first))
                        .orElse(OptionalInt.empty());
        Pass position =
                new Pass(
                        pass.startMillis(),
                        pass.totalBytes(),
                        pass.readBytes() + bytesRead.get() - before,
                        next.isPresent() ? volume : volume + " ", // sorts before all later names
                        next.orElse(0));
        record(current -> current.pass().isPresent() ? current.with(position) : current);
        return next.isPresent();
    }

    private OptionalInt read(String volume, VolumeScan scan, String keySource, int firstPart) {
        OptionalInt next = OptionalInt.empty();
        try {
            next = scan.read(firstPart, endOfStep());
        } catch (StorageException e) {
            if (!VolumeScan.hidesAllBackups(e)) { // otherwise it is recorded below
                throw e;
            }
        }
        if (next.isEmpty() || scan.hasSuspects()) {
            recordDamage(volume, scan, keySource);
        }
        return next;
    }

    private BooleanSupplier endOfStep() {
        long start = bytesRead.get();
        long least = row.bytesPerSecond(share, nowMillis) * context.length().toSeconds() / 5;
        AtomicLong maps = new AtomicLong(-1);
        return () -> {
            long read = bytesRead.get() - start;
            maps.compareAndSet(-1, read);
            return read >= Math.max(least, DATA_PER_MAP_BYTE * maps.get());
        };
    }

    /**
     * Backups that were not accessible stay a problem until a pass reads them, or they are gone.
     */
    private void recheckDamage() {
        List<String> present = row.damage().isEmpty() ? List.of() : volumes();
        for (Damage known : row.damage()) {
            if (known.isInaccessible() ? !present.contains(known.volume()) : hasChanged(known)) {
                recheck(known.volume());
            }
        }
        if (row.moreDamage() && hasRoomForDamage()) {
            for (String volume : volumes()) {
                if (row.damageOf(volume).isEmpty() && hasRoomForDamage()) {
                    recheck(volume);
                }
            }
            boolean full = !hasRoomForDamage();
            record(current -> current.withMoreDamage(full));
        }
    }

    private boolean hasRoomForDamage() {
        return row.damage().size() < VerificationRow.MAX_DAMAGED_VOLUMES;
    }

    private boolean hasChanged(Damage known) {
        return !withStore(store -> ifAccessible(() -> store.scan(known.volume()).listing()))
                .equals(Optional.of(known.listing()));
    }

    private void recheck(String volume) {
        var _ = withVolume(volume, (scan, key) -> recordDamage(volume, scan, key));
    }

    private VerificationRow recordDamage(String volume, VolumeScan scan, String keySource) {
        Optional<Damage> found = scan.damage(keySource, row.damageOf(volume), Map.of());
        if (found.isEmpty() && row.damageOf(volume).isEmpty()) {
            return row;
        }
        var _ = volumes(); // backups have not been deleted if the whole store is gone
        return record(current -> current.withDamage(volume, found));
    }

    /**
     * Runs work with the key that fits a volume's backups. Without one, they are not ours. If they
     * are not accessible, that is recorded as their damage, so that the other volumes are still
     * verified.
     */
    private <R> Optional<R> withVolume(String volume, BiFunction<VolumeScan, String, R> work) {
        for (String keySource : keySources) {
            try (Backups store = open(keySource)) {
                VolumeScan scan = store.scan(volume);
                if (isOurs(volume, scan)) {
                    return Optional.of(work.apply(scan, keySource));
                }
            } catch (StorageException e) {
                if (!VolumeScan.isInaccessible(e)) {
                    throw e;
                }
                var _ = volumes(); // throws if the whole store has failed
                Damage found = Damage.inaccessible(volume, keySource, Reason.of(e));
                record(current -> current.withDamage(volume, Optional.of(found)));
                return Optional.empty();
            }
        }

        return Optional.empty();
    }

    /**
     * All backups in a registered store have its key. In another store, an unreadable directory may
     * belong to another user, or have another key, unless the cluster has a volume of that name.
     */
    private boolean isOurs(String volume, VolumeScan scan) {
        try {
            return !row.store().isEmpty() || scan.isReadable();
        } catch (StorageException e) {
            if (e.code() != ErrorCode.CORRUPT && !VolumeScan.isInaccessible(e)) {
                throw e;
            }
            return context.cluster().ask(new Query.ShowVolume(volume)) instanceof Answer.Volume;
        }
    }

    /** Runs work that needs no key. */
    private <R> R withStore(Function<Backups, R> work) {
        if (keySources.isEmpty()) {
            throw new StorageException(ErrorCode.NOT_FOUND, "no schedule uses the store any more");
        }
        try (Backups store = open(keySources.getFirst())) {
            return work.apply(store);
        }
    }

    private Backups open(String keySource) {
        return context.stores()
                .apply(new BackupStoreAccess(row.location(), keySource))
                .paced(this::pace);
    }

    private void pace(int bytes) {
        bytesRead.addAndGet(bytes);
        try {
            limit.pay(bytes);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(
                    ErrorCode.UNAVAILABLE, "the verification was interrupted", e);
        }
    }

    /** Changes the row if this task still has its claim, and adapts the rate to the result. */
    private VerificationRow record(UnaryOperator<VerificationRow> change) {
        row =
                rows.change(
                        row.location(),
                        (current, now) -> {
                            checkNotCancelled();
                            if (!current.claim().equals(arguments().claim())) {
                                throw new StorageException(
                                        ErrorCode.FENCED, "the runner has lost its claim");
                            }
                            nowMillis = now;
                            return change.apply(current);
                        });
        limit.setRate(row.bytesPerSecond(share, nowMillis));
        return row;
    }

    @Override
    protected void report(Outcome<String> result) {
        String failure = result.orElse(Reason::of);
        rows.change(
                arguments().location(),
                (current, now) ->
                        current.claim().equals(arguments().claim())
                                ? current.with(current.claim().ended(now, failure))
                                : current);
    }
}
