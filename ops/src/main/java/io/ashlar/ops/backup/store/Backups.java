package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.objects.BucketSettings;
import io.ashlar.common.objects.Compression;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.objects.ObjectStores;
import io.ashlar.common.objects.Protection;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.source.SourceImage;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates, lists, verifies, restores and prunes the backups in one store, which is a directory or
 * an S3 bucket. Calls block; interrupt the calling thread to cancel one.
 */
public final class Backups implements AutoCloseable {

    /**
     * The result of verifying one backup.
     *
     * @param damage a description of each problem found; empty if the backup can be restored
     */
    public record Checked(Backup backup, List<String> damage) {}

    /**
     * The result of a pruning.
     *
     * @param deleted the names of the deleted backups
     * @param bytes the space that was freed
     * @param held the holds on the expired backups that were not deleted
     */
    public record Pruned(List<String> deleted, long bytes, List<Hold> held) {}

    /**
     * A backup whose root (the object that describes it) is damaged, so that only its name is
     * known.
     */
    public record Unreadable(String volume, String name, String reason) {
        /** A sentence for the operator. */
        public String description() {
            return "backup '%s@%s' is damaged: %s".formatted(volume, name, reason);
        }
    }

    /** The backups in a store, grouped by volume, with the oldest backup of each volume first. */
    public record Listing(List<Backup> backups, List<Unreadable> unreadable) {}

    private final ObjectStore objects;
    private final Optional<BackupKey> key;
    private final Compression compression;
    private final Environment environment;

    Backups(
            ObjectStore objects,
            Optional<BackupKey> key,
            Compression compression,
            Environment environment) {
        this.objects = objects;
        this.key = key;
        this.compression = compression;
        this.environment = environment;
    }

    /**
     * Opens a store.
     *
     * @param location a directory, or an address such as {@code s3://BUCKET/PREFIX}
     */
    public static Backups open(String location, Optional<BackupKey> key) {
        return open(location, key, Optional.empty(), false);
    }

    /**
     * Opens a named store.
     *
     * @param uncached whether no read may be answered from this machine's page cache
     */
    public static Backups open(StoreDefinition store, boolean uncached) {
        return open(store.location(), store.backupKey(), Optional.of(store.bucket()), uncached);
    }

    static Backups open(
            String location,
            Optional<BackupKey> key,
            Optional<BucketSettings> bucket,
            boolean uncached) {
        Consumer<Path> beforeRead = uncached ? PageCache::evict : _ -> {};
        // A store that has stopped answering is tried again as soon as its settings change.
        String identity = location + bucket.map(settings -> "#" + settings.hashCode()).orElse("");
        Compression compression =
                ServiceLoader.load(Compression.class)
                        .findFirst()
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND,
                                        "backups need ashlar-stores.jar beside the other jars"));
        return new Backups(
                SharedStores.open(identity, () -> openObjects(location, bucket, beforeRead)),
                key,
                compression,
                Environment.system().withOptions(StoreReference.options(location, "")));
    }

    private static ObjectStore openObjects(
            String location, Optional<BucketSettings> bucket, Consumer<Path> beforeRead) {
        int colon = location.indexOf("://");
        if (colon < 0) {
            return DirectoryStore.open(Path.of(location), FileRequests.Limits.DEFAULT, beforeRead);
        }
        String scheme = location.substring(0, colon);
        ObjectStores stores =
                ServiceLoader.load(ObjectStores.class).stream()
                        .map(ServiceLoader.Provider::get)
                        .filter(kind -> kind.scheme().equals(scheme))
                        .findFirst()
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.INVALID,
                                        "stores of the kind '%s' are not supported: use a directory or s3://BUCKET/PREFIX"
                                                .formatted(scheme)));
        try {
            URI address = URI.create(location);
            return bucket.isPresent() ? stores.open(address, bucket.get()) : stores.open(address);
        } catch (IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "'%s' is not a valid store address: use a directory or s3://BUCKET/PREFIX"
                            .formatted(location),
                    e);
        }
    }

    /**
     * Returns a view of this open store that passes warnings to the given consumer instead of
     * logging them.
     */
    public Backups warningTo(Consumer<String> warnings) {
        return with(environment.warningTo(warnings));
    }

    /**
     * Returns a view of this open store for a scheduled job. The view immediately takes over a lock
     * left by another run of the same job, unless that run has a higher epoch. The takeover is safe
     * even if the other run is still active.
     *
     * @param job an id of the job that is unique across clusters
     */
    public Backups forJob(String job, long epoch) {
        return with(environment.with(environment.owner().forJob(job, epoch)));
    }

    /** The usual name of a backup that is made at this time. */
    public static String nameAt(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString().replace(':', '-');
    }

    /** Returns a view of this store that has these options in the commands of its messages. */
    Backups withOptions(String options) {
        return with(environment.withOptions(options));
    }

    Backups recordingIn(StoreAudit audit) {
        return with(environment.with(audit));
    }

    /** Records in the audit log that an action on this store is about to be done. */
    public void record(String action, String subject, String detail) {
        environment.record(action, subject, detail);
    }

    private Backups with(Environment other) {
        return new Backups(objects, key, compression, other);
    }

    /** Returns the marker that this store has if it is registered with this key. */
    public StoreMarker marker() {
        return new StoreMarker(objects, key);
    }

    /**
     * Checks that the store works, and that the key fits it. The marker is proof enough, so that
     * one damaged volume does not prevent the restore of the others.
     */
    public void check() {
        if (!marker().exists()) {
            directories().map(this::store).forEach(StoreChecks::requireKey);
            marker().requireNoOther();
        }
        StoreChecks.probe(objects);
    }

    /** Says who holds a backup of this store, and how the hold ends. */
    public String describe(Hold hold) {
        return hold.description(environment);
    }

    ObjectStore objects() {
        return objects;
    }

    Optional<BackupKey> key() {
        return key;
    }

    Consumer<String> warnings() {
        return environment.warnings();
    }

    /** Fails if a volume has no backups. */
    public void requireBackups(String volume) {
        Roots.requireAny(store(volume));
    }

    VolumeStore store(String volume) {
        return new VolumeStore(objects, volume, key, compression, environment);
    }

    private Stream<VolumeStore> stores(Optional<String> volume) {
        return volume.map(Stream::of).orElseGet(() -> volumes().stream()).map(this::store);
    }

    /** Lists the volumes that have a directory in the store. */
    public List<String> volumes() {
        List<String> volumes = directories().toList();
        if (volumes.isEmpty()) {
            Rewind.suggest(objects, environment);
        }
        return volumes;
    }

    /** Whether a volume has a backup, readable or not. Its directory outlasts the last one. */
    public boolean hasBackups(String volume) {
        return !Roots.names(store(volume)).isEmpty();
    }

    private Stream<String> directories() {
        return objects.directories().stream().filter(ObjectNames::isValid);
    }

    /** Returns a read-only view of a versioned store as it was at a time. */
    Backups asOf(Instant time) {
        return new Backups(objects.asOf(time), key, compression, environment);
    }

    /** Finds what must change to make the store what this view of an earlier time shows. */
    public Rewind planRewind() {
        return new Rewind(objects);
    }

    /**
     * If the store has Object Lock with a default retention, locks everything that the backups of
     * these volumes need for that period from now. Call it after each backup.
     */
    public Protection extendLocks(Collection<String> volumes) {
        Protection protection = ObjectLocks.extend(objects, key, environment, volumes);
        if (!volumes.isEmpty() && protection.leavesLocksUnextended()) {
            environment.warnings().accept("the store's protection is " + protection.description());
        }
        return protection;
    }

    private VolumeStore storeToChange(String volume) {
        key.ifPresent(BackupKey::requireSecret);
        return store(volume);
    }

    /** The readable backups of one volume, or of all; the oldest of each volume first. */
    public List<Backup> list(Optional<String> volume) {
        return listing(volume).backups();
    }

    /** Lists the backups of one volume or of all, including the backups whose roots are damaged. */
    public Listing listing(Optional<String> volume) {
        List<Roots> all = stores(volume).map(Roots::read).toList();
        return new Listing(
                all.stream().flatMap(roots -> roots.readable().stream()).map(Root::backup).toList(),
                all.stream().flatMap(roots -> roots.unreadable().stream()).toList());
    }

    /**
     * Lists the readable backups of one volume or of all with their labels, the oldest of each
     * volume first.
     *
     * @param problems receives the volume and a description of each damaged backup, and of each
     *     volume whose backups have another key
     */
    public List<LabelledBackup> listLabelled(
            Optional<String> volume, BiConsumer<String, String> problems) {
        List<LabelledBackup> all = new ArrayList<>();
        for (VolumeStore store : stores(volume).toList()) {
            try {
                Roots roots = Roots.read(store);
                roots.unreadable()
                        .forEach(root -> problems.accept(store.volume(), root.description()));
                for (Root root : roots.readable()) {
                    all.add(new LabelledBackup(root.backup(), root.extension().labels()));
                }
            } catch (StorageException e) {
                if (e.code() != ErrorCode.INVALID && e.code() != ErrorCode.CORRUPT) {
                    throw e;
                }
                problems.accept(store.volume(), String.valueOf(e.getMessage()));
            }
        }
        return all;
    }

    /**
     * Returns a volume's backup with this name, or else its newest for a caller without a cluster.
     */
    public Backup find(String volume, Optional<String> name) {
        return find(volume, name, Optional.empty());
    }

    /**
     * Returns a volume's backup with this name, or else its newest.
     *
     * @param own the cluster that asks
     * @throws StorageException {@code CONFLICT} with the choices, if there is no name and several
     *     volumes may be meant
     */
    public Backup find(String volume, Optional<String> name, Optional<ClusterId> own) {
        return new BackupReader(store(volume)).find(name, own, takeovers());
    }

    /**
     * Reads a cluster's record and the descriptions of all backups, to choose one of each volume.
     */
    public RestorePlan planRestore(RestorePlan.Scope scope, ClusterId own) {
        return new RestorePlanner(
                        stores(Optional.empty()).toList(), clusterObjects(), scope, own.toString())
                .plan();
    }

    /** Returns the versions of a cluster's record. */
    public ClusterRecords records(String cluster) {
        return new ClusterRecords(clusterObjects(), cluster, environment.warnings());
    }

    public Takeovers takeovers() {
        return new Takeovers(clusterObjects());
    }

    TableExports tableExports() {
        return new TableExports(objects, key, compression);
    }

    ClusterObjects clusterObjects() {
        return new ClusterObjects(objects, key, compression);
    }

    /**
     * What a backup records of its volume, besides the data.
     *
     * @param settings only compression before release 0.3.0, whose backups also have no schedules
     * @param extentBytes 0 if it is not recorded
     * @param identity empty if the backup does not record its cluster
     * @param usedByHosts whether the volume was published to an NVMe host
     */
    public record Original(
            String name,
            int blockBytes,
            Map<String, String> labels,
            VolumeSettings settings,
            long extentBytes,
            List<AppliedSchedule> schedules,
            Optional<DiskIdentity> identity,
            boolean usedByHosts) {

        Original named(String other) {
            return Copy.of(Original.class, this).with(Original::name, other).build();
        }

        /** Returns a copy with later settings, and with the users' labels among these. */
        Original changedTo(Map<String, String> laterLabels, VolumeSettings later) {
            Map<String, String> all = new TreeMap<>(labels);
            all.keySet().removeAll(Labels.ofUsers(labels).keySet());
            all.putAll(Labels.ofUsers(laterLabels));
            return Copy.of(Original.class, this)
                    .with(Original::labels, all)
                    .with(Original::settings, later)
                    .build();
        }

        public Original withSchedules(List<AppliedSchedule> others) {
            return Copy.of(Original.class, this).with(Original::schedules, others).build();
        }
    }

    /** Reads those settings with one request. */
    public Original settings(Backup backup) {
        return current(backup).settings();
    }

    /**
     * Opens a backup for reads at any offset, while this store is open.
     *
     * @param skipped if present, damaged blocks read as zeros, with a warning, after this has
     *     accepted their range
     */
    public SourceImage image(
            Backup backup, FrameCache cache, Optional<Consumer<MissingData.Range>> skipped) {
        return new BackupImage(store(backup.volume()), current(backup).backup(), cache, skipped);
    }

    /** Returns what tells a backup from another with the same name. */
    public static String version(Backup backup) {
        return backup.cluster() + "/" + backup.volumeId() + "/" + backup.snapshotId();
    }

    private Root current(Backup backup) {
        return new BackupReader(store(backup.volume())).requireCurrent(backup);
    }

    /**
     * Stores a hold on a backup, or resumes the hold that has this id. Until the hold is released,
     * no pruning or deletion removes the backup, in whichever cluster it runs. This takes no lock.
     *
     * <p>It also returns if the backup exists but cannot be held, so that the backup can still be
     * restored; {@link BackupHold#warning} then says why. That happens if the store refuses writes,
     * or if a command has stopped in the middle of deleting this backup.
     *
     * @param owner what needs the backup, such as "restore to volume 'db' of cluster ID"
     * @throws StorageException {@code NOT_FOUND} if the backup was deleted
     */
    public BackupHold hold(Backup backup, UUID id, String owner) {
        return hold(backup, id, owner, BackupHold.Timing.DEFAULT);
    }

    BackupHold hold(Backup backup, UUID id, String owner, BackupHold.Timing timing) {
        return BackupHold.take(store(backup.volume()), backup, id, owner, timing);
    }

    /** Lists the holds on the backups of one volume, or of all. */
    public List<Hold> holds(Optional<String> volume) {
        return stores(volume).flatMap(store -> new Holds(store).list(_ -> true).stream()).toList();
    }

    /** Removes the holds with this id, if there are any, and returns them. */
    public List<Hold> release(UUID id) {
        return stores(Optional.empty())
                .flatMap(store -> new Holds(store).release(id).stream())
                .toList();
    }

    /** Like {@link #release(UUID)}, but looks only at the backups of one volume. */
    public List<Hold> release(String volume, UUID id) {
        return new Holds(store(volume)).release(id);
    }

    /**
     * Backs up a snapshot. It sends the blocks that have changed since the last backup of the
     * volume, and those that are missing or damaged in that backup. It resumes an interrupted
     * backup, even if that was a backup of an earlier snapshot.
     *
     * @param cluster the cluster that has the snapshot
     * @param full whether to send all data, and share none with earlier backups
     * @param progress receives the completed fraction, from 0 to 1
     */
    public Backup create(
            ClusterId cluster,
            SnapshotSource source,
            String name,
            boolean full,
            DoubleConsumer progress) {
        return create(new ClusterSnapshot(cluster, source), name, full, progress);
    }

    Backup create(BackupSource source, String name, boolean full, DoubleConsumer progress) {
        VolumeStore store = storeFor(source, name);
        try (VolumeLock lock = VolumeLock.take(store)) {
            return new BackupCreation(store, lock, source, name, progress).run(full).backup();
        }
    }

    private VolumeStore storeFor(BackupSource source, String name) {
        VolumeStore.checked(name);
        if (source.encrypted() && key.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "volume '%s' is encrypted, so its backups must be encrypted too: add --key FILE"
                            .formatted(source.volume()));
        }
        return storeToChange(source.volume());
    }

    /**
     * Backs up a snapshot, and then uses the new backup to repair the volume's earlier backups.
     * Only blocks that have not changed since a damaged backup can be repaired. The repair covers
     * missing packs and the damage that {@link #verify} has recorded. Verify again afterwards to
     * see what is still damaged.
     *
     * @return the new backup
     */
    public Backup repair(
            ClusterId cluster, SnapshotSource source, String name, DoubleConsumer progress) {
        return repair(new ClusterSnapshot(cluster, source), name, progress);
    }

    Backup repair(BackupSource source, String name, DoubleConsumer progress) {
        VolumeStore store = storeFor(source, name);
        requireOwnCluster(source.cluster(), source.volume());
        try (VolumeLock lock = VolumeLock.take(store)) {
            Root fresh = new BackupCreation(store, lock, source, name, progress).run(false);
            RootReplacement.run(
                    store,
                    lock,
                    packs -> new Repair(store, source, fresh).run(Roots.read(store), packs));
            return fresh.backup();
        }
    }

    /** Returns how much data a restore of a backup writes to each extent of a volume. */
    public ExtentBytes sizeIn(VolumeRow volume, Backup backup) {
        return BackupSize.of(store(backup.volume()), backup, volume);
    }

    /**
     * Writes a backup to a target that reads as zeros, and flushes it.
     *
     * @param skipUnreadable whether to continue after damage
     * @return the ranges that were skipped, in order
     */
    public List<MissingData.Range> restoreTo(
            Backup backup, RestoreTarget target, boolean skipUnreadable, DoubleConsumer progress) {
        return new BackupReader(store(backup.volume()))
                .restore(backup, target, skipUnreadable, progress);
    }

    /**
     * Verifies backups by reading all their data and maps. If the store is writable, it records
     * damage there, so that later backups do not use the damaged packs. The result omits backups
     * that are deleted during the verification.
     */
    public List<Checked> verify(List<Backup> backups) {
        return backups.stream()
                .collect(
                        Collectors.groupingBy(
                                Backup::volume, LinkedHashMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .flatMap(volume ->
                        new BackupReader(store(volume.getKey())).verify(volume.getValue()).stream())
                .toList();
    }

    /** Prepares the verification of a volume's backups in steps. */
    public VolumeScan scan(String volume) {
        return new VolumeScan(store(volume));
    }

    /**
     * Returns a view of this open store for background work, whose retries end early.
     *
     * @param pace gets the size of each object or range that was read, and may delay the reader
     */
    public Backups paced(IntConsumer pace) {
        InterceptedStore.Interceptor meter =
                new InterceptedStore.Interceptor() {
                    @Override
                    public <T> T run(boolean changes, Supplier<T> request) {
                        T answer = request.get();
                        if (answer instanceof byte[] bytes) {
                            pace.accept(bytes.length);
                        }
                        return answer;
                    }
                };
        objects.shortenRetriesWhile(() -> true);
        return new Backups(
                new InterceptedStore(meter, () -> objects), key, compression, environment);
    }

    /**
     * Deletes the expired backups, and the packs that are no longer referenced. If several volumes
     * have had this name, the retention applies to each of them separately. An expired backup that
     * is held is kept.
     *
     * @param cluster the id of the cluster whose backups to prune; required if the store has
     *     backups of this name from several clusters
     * @param dryRun whether to only report what would be deleted
     * @param accepted runs when the pruning can no longer be refused
     * @throws StorageException {@code WRONG_CLUSTER} if it is unclear which cluster's backups to
     *     prune
     */
    public Pruned prune(
            String volume,
            BackupTask.Keep retention,
            Optional<String> cluster,
            boolean dryRun,
            Runnable accepted) {
        VolumeStore store = dryRun ? store(volume) : storeToChange(volume);
        return new Pruning(store)
                .prune(
                        retention,
                        roots -> Chain.ofCluster(store, takeovers(), roots, cluster),
                        Set.of(),
                        dryRun,
                        accepted);
    }

    /**
     * Prunes only the backups that the schedule of {@code made}, or a removed one, has made of its
     * volume. It keeps {@code made} even if newer backups exist, because the caller has reported it
     * as stored, and it may belong to a group of backups that were taken at one instant.
     *
     * @param schedules the ids of the existing schedules of the volume
     */
    public Pruned pruneAfter(Backup made, BackupTask.Keep retention, Set<Long> schedules) {
        Root last = current(made);
        VolumeStore store = storeToChange(made.volume());
        Function<Roots, List<Chain>> scope =
                roots ->
                        Expiry.scopeAfter(
                                last, Chain.of(store, takeovers(), roots, last), schedules);
        Pruned pruned =
                new Pruning(store).prune(retention, scope, Set.of(made.name()), false, () -> {});
        pruned.held().forEach(hold -> store.warn("an expired backup is kept: " + describe(hold)));
        return pruned;
    }

    /**
     * Deletes one backup, even a damaged one, and the packs that nothing else needs.
     *
     * @throws StorageException {@code IN_USE} if the backup is held
     */
    public Pruned delete(String volume, String name) {
        return new Pruning(storeToChange(volume)).delete(VolumeStore.checked(name));
    }

    /**
     * Deletes the data that interrupted backups of a volume have uploaded. Those backups can then
     * no longer be resumed.
     */
    public Pruned deleteUnfinished(String volume) {
        return new Pruning(storeToChange(volume)).deleteUnfinished();
    }

    /**
     * Checks that the store is not another cluster's.
     *
     * @throws StorageException {@code WRONG_CLUSTER} if it has backups under this volume name, and
     *     all of them are of other clusters, from which this one has not taken them over
     */
    public void requireOwnCluster(ClusterId cluster, String volume) {
        Roots roots = Roots.read(store(volume));
        Set<String> clusters = roots.clusters();
        if (!clusters.isEmpty()
                && !clusters.contains(cluster.toString())
                && Collections.disjoint(clusters, takeovers().lineage(cluster.toString()))
                && roots.readable().stream()
                        .flatMap(root -> root.disk().stream())
                        .distinct()
                        .allMatch(disk -> takeovers().find(cluster.toString(), disk).isEmpty())) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    "the backups of '%s' in this store belong to another cluster (%s): choose another store, or make the first backup with 'ashlar backup create'"
                            .formatted(volume, String.join(", ", clusters)));
        }
    }

    /**
     * Whether the operator has made a backup. Earlier releases did not record that, so the name
     * then decides.
     */
    public boolean isMadeByOperator(Backup backup) {
        Root root = current(backup);
        return !root.records(BackupOwner.UNKNOWN)
                && !root.owner().equals(BackupOwner.TENANT.word());
    }

    /** Stores an export of a cluster's mapping tables, and keeps the newest five. */
    public void saveTables(ClusterId cluster, byte[] export) {
        key.ifPresent(BackupKey::requireSecret);
        marker().requireNoOther();
        tableExports().save(cluster.toString(), export);
    }

    /**
     * Returns the newest readable export of the mapping tables. {@code cluster} is required if the
     * store has exports of several clusters.
     */
    public byte[] tables(Optional<String> cluster) {
        return tableExports().newest(cluster, environment.warnings());
    }

    @Override
    public void close() {
        objects.close();
    }
}
