package io.ashlar.metadata.catalog;

import com.google.errorprone.annotations.FormatMethod;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.apply.Indexes;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.JobRule;
import io.ashlar.metadata.catalog.rules.SelectorQueue;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.SelectedVolume;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.ReplicatedVolume;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableSpec;
import io.ashlar.metadata.table.TableView;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Exports the tables as a list of rows, and builds tables from such a list. The list may have been
 * edited by hand, so the import checks it. Inconsistent rows are refused rather than repaired.
 */
public final class TableCopy {

    private TableCopy() {}

    /**
     * Emits all rows of the primary tables. Servers, devices and volumes come before the rows that
     * depend on them. API tokens are omitted, with their receipts and operations, so that importing
     * an old export cannot bring back a token that was revoked since.
     */
    public static void read(TablesView tables, Consumer<? super TableRow> to) {
        to.accept(new TableRow.Cluster(tables.cluster()));
        tables.servers().scan((_, row) -> to.accept(new TableRow.Server(row)));
        tables.devices().scan((_, row) -> to.accept(new TableRow.Device(row)));
        tables.volumes().scan((_, row) -> to.accept(new TableRow.Volume(row)));
        tables.extents().scan((_, row) -> to.accept(new TableRow.Extent(row)));
        tables.locations().scan((_, row) -> to.accept(new TableRow.Mirror(row)));
        tables.snapshots().scan((_, row) -> to.accept(new TableRow.Snapshot(row)));
        tables.table(Schema.SNAPSHOT_LABELS)
                .scan((_, row) -> to.accept(new TableRow.LabelledSnapshot(row)));
        tables.schedules().scan((_, row) -> to.accept(new TableRow.Schedule(row)));
        tables.jobs().scan((_, row) -> to.accept(new TableRow.Job(row)));
        tables.table(Schema.PROTECTED_JOBS)
                .scan((job, _) -> to.accept(new TableRow.ProtectedJob(job)));
        tables.table(Schema.STORES).scan((_, row) -> to.accept(new TableRow.Store(row)));
        tables.table(Schema.VERIFICATIONS)
                .scan((_, row) -> to.accept(new TableRow.Verification(row)));
        tables.table(Schema.RECEIVERS).scan((_, row) -> to.accept(new TableRow.Receiver(row)));
        tables.table(Schema.CALENDARS).scan((id, row) -> to.accept(new TableRow.Calendar(id, row)));
        tables.table(Schema.SELECTORS).scan((_, row) -> to.accept(new TableRow.Selector(row)));
        tables.table(Schema.SELECTED).scan((_, row) -> to.accept(new TableRow.Selected(row)));
        tables.runners().scan((_, row) -> to.accept(new TableRow.Runner(row)));
        tables.backups().scan((_, row) -> to.accept(new TableRow.Backup(row)));
        tables.table(Schema.DRILLS).scan((_, row) -> to.accept(new TableRow.Drill(row)));
        tables.table(Schema.HOST_KEYS).scan((_, row) -> to.accept(new TableRow.HostKey(row)));
        tables.rewrites().scan((_, row) -> to.accept(new TableRow.Rewrite(row)));
        tables.table(Schema.SOURCES).scan((_, row) -> to.accept(new TableRow.Source(row)));
        tables.table(Schema.IDENTITIES).scan((_, row) -> to.accept(new TableRow.Identity(row)));
        tables.table(Schema.REMOTES).scan((_, row) -> to.accept(new TableRow.Remote(row)));
        tables.table(Schema.REPLICATIONS)
                .scan((_, row) -> to.accept(new TableRow.Replication(row)));
        tables.table(Schema.DELETION_SETTINGS)
                .scan((_, row) -> to.accept(new TableRow.Deletion(row)));
        tables.table(Schema.ENCRYPTION).scan((_, row) -> to.accept(new TableRow.Encryption(row)));
        tables.table(Schema.DELETED_VOLUMES).scan((_, row) -> to.accept(new TableRow.Deleted(row)));
        tables.table(Schema.VOLUME_SETTINGS)
                .scan((_, row) -> to.accept(new TableRow.Settings(row)));
        tables.requests().scan((id, made) -> to.accept(new TableRow.Request(id, made)));
    }

    /**
     * Adds a row to tables that are being imported.
     *
     * @throws StorageException {@code INVALID} if its key already exists
     */
    public static void put(Tables tables, TableRow row) {
        switch (row) {
            case TableRow.Cluster(var r) -> tables.putCluster(r);
            case TableRow.Server(var r) -> add(tables, "server", Schema.SERVERS, r.id(), r);
            case TableRow.Device(var r) -> add(tables, "device", Schema.DEVICES, r.id(), r);
            case TableRow.Volume(var r) -> add(tables, "volume", Schema.VOLUMES, r.id(), r);
            case TableRow.Extent(var r) -> add(tables, "extent", Schema.EXTENTS, r.id(), r);
            case TableRow.Mirror(var r) -> add(tables, "mirror", Schema.LOCATIONS, r.mirror(), r);
            case TableRow.Snapshot(var r) -> add(tables, "snapshot", Schema.SNAPSHOTS, r.key(), r);
            case TableRow.LabelledSnapshot(var r) ->
                    add(tables, "labelled snapshot", Schema.SNAPSHOT_LABELS, r.snapshot(), r);
            case TableRow.Schedule(var r) -> add(tables, "schedule", Schema.SCHEDULES, r.id(), r);
            case TableRow.Job(var r) -> add(tables, "job", Schema.JOBS, r.id(), r);
            case TableRow.ProtectedJob(long job) ->
                    add(tables, "protected job", Schema.PROTECTED_JOBS, job, job);
            case TableRow.Selector(var r) -> add(tables, "selector", Schema.SELECTORS, r.id(), r);
            case TableRow.Store(var r) -> add(tables, "store", Schema.STORES, r.name(), r);
            case TableRow.Verification(var r) ->
                    add(tables, "verification", Schema.VERIFICATIONS, r.location(), r);
            case TableRow.Receiver(var r) -> add(tables, "receiver", Schema.RECEIVERS, r.name(), r);
            case TableRow.Calendar(long id, var r) ->
                    add(tables, "calendar", Schema.CALENDARS, id, r);
            case TableRow.Selected(var r) ->
                    add(tables, "selected volume", Schema.SELECTED, r.volume(), r);
            case TableRow.Runner(var r) -> add(tables, "runner", Schema.RUNNERS, r.id(), r);
            case TableRow.Backup(var r) -> add(tables, "backup", Schema.BACKUPS, r.volume(), r);
            case TableRow.Drill(var r) -> {
                add(tables, "drill", Schema.DRILLS, r.job(), r);
                r.run()
                        .ifPresent(run ->
                                add(
                                        tables,
                                        "the drill of runner",
                                        Schema.RUNNING_DRILLS,
                                        run.runner(),
                                        r.job()));
            }
            case TableRow.HostKey(var r) ->
                    add(tables, "the key of host", Schema.HOST_KEYS, r.host(), r);
            case TableRow.Rewrite(var r) -> add(tables, "rewrite", Schema.REWRITES, r.volume(), r);
            case TableRow.Source(var r) -> add(tables, "source", Schema.SOURCES, r.volume(), r);
            case TableRow.Identity(var r) -> {
                add(tables, "identity", Schema.IDENTITIES, r.volume(), r);
                add(tables, "NVMe UUID", Schema.IDENTITY_HOLDERS, r.identity().uuid(), r.volume());
            }
            case TableRow.Remote(var r) -> add(tables, "remote", Schema.REMOTES, r.name(), r);
            case TableRow.Replication(var r) ->
                    add(tables, "replication group", Schema.REPLICATIONS, r.name(), r);
            case TableRow.Deletion(var r) ->
                    add(
                            tables,
                            "the deletion settings of the",
                            Schema.DELETION_SETTINGS,
                            DeletionSettings.KEY,
                            r);
            case TableRow.Encryption(var r) ->
                    add(tables, "the encryption of the", Schema.ENCRYPTION, EncryptionRow.KEY, r);
            case TableRow.Deleted(var r) ->
                    add(tables, "deleted volume", Schema.DELETED_VOLUMES, r.key(), r);
            case TableRow.Settings(var r) ->
                    add(tables, "row of settings", Schema.VOLUME_SETTINGS, r.volume(), r);
            case TableRow.Request(var id, var made) ->
                    add(tables, "request", Schema.REQUESTS, id, made);
        }
    }

    private static <K, V> void add(Tables tables, String what, TableSpec<K, V> spec, K key, V row) {
        check(tables.table(spec).get(key).isEmpty(), "%s %s appears twice", what, key);
        tables.put(spec, key, row);
    }

    /**
     * Checks the imported rows, and builds the derived tables. Call it after the last row.
     *
     * @throws StorageException {@code INVALID}, naming an inconsistent row
     */
    public static void complete(Tables tables) {
        check(tables.cluster().id().isPresent(), "the cluster's id is missing");
        // The rows may need this release, so the new group starts with its version.
        tables.putTally(tables.tally().withLevel(ClusterVersion.LATEST.level()));
        Counters next = tables.cluster().next();
        checkNvmeSlots(tables);
        tables.devices().scan((_, device) -> check(tables, device));
        tables.volumes().scan((_, volume) -> complete(tables, next, volume));
        tables.extents().scan((_, extent) -> check(tables, next, extent));
        countUsage(tables, next);
        tables.snapshots().scan((_, snapshot) -> complete(tables, next, snapshot));
        tables.jobs().scan((_, job) -> check(tables, next, job));
        tables.runners().scan((_, runner) -> check(tables, runner));
        checkKeys(
                tables.backups(),
                volume -> JobRule.isAlive(tables, volume),
                "a backup is of volume %s, which is missing");
        checkKeys(
                tables.rewrites(),
                volume -> tables.volumes().get(volume).flatMap(RewriteRow::describe).isPresent(),
                "volume %s is missing, or is not published to its rewrite");
        tables.table(Schema.DRILLS).scan((_, drill) -> check(tables, drill));
        checkKeys(
                tables.table(Schema.PROTECTED_JOBS),
                job -> tables.jobs().get(job).isPresent(),
                "protected job %s is missing");
        checkKeys(
                tables.table(Schema.SNAPSHOT_LABELS),
                key -> tables.snapshots().get(key).isPresent(),
                "labelled snapshot %s is missing");
        checkKeys(
                tables.table(Schema.IDENTITIES),
                volume -> tables.volumes().get(volume).isPresent(),
                "an identity is of volume %s, which is missing");
        checkKeys(
                tables.table(Schema.CALENDARS),
                id -> VolumeSchedules.find(tables, id).isPresent(),
                "schedule %s has a calendar, but is missing");
        completeSelectors(tables, next);
        tables.table(Schema.REPLICATIONS).rows().forEach(group -> complete(tables, group));
        checkDeletions(tables);
        checkFormerNames(tables);
        Indexes.rebuild(tables);
    }

    /** An export lacks the queue of changed volumes, so the leader compares all volumes again. */
    private static void completeSelectors(Tables tables, Counters next) {
        List<SelectorRow> selectors = tables.table(Schema.SELECTORS).rows();
        for (SelectorRow row : selectors) {
            checkAllocated("selector", row.id(), next.nextVolume());
            check(!row.labels().isEmpty(), "selector %s has no labels", row.id());
        }
        List<SelectedVolume> selected = tables.table(Schema.SELECTED).rows();
        for (SelectedVolume row : selected) {
            check(
                    JobRule.isAlive(tables, row.volume()),
                    "selected volume %s is missing",
                    row.volume());
            for (Assignment assignment : row.assignments()) {
                long id = assignment.schedule();
                check(
                        VolumeSchedules.find(tables, id)
                                .map(Schedule::volumes)
                                .map(List.of(row.volume())::equals)
                                .orElse(id < next.nextVolume()),
                        "schedule %s does not belong to volume %s",
                        id,
                        row.volume());
            }
        }
        if (!selectors.isEmpty() || !selected.isEmpty()) {
            SelectorQueue.restartScan(tables);
        }
    }

    private static void complete(Tables tables, ReplicationRow group) {
        for (VolumeId id : group.volumes()) {
            check(
                    tables.volumes()
                            .get(id)
                            .filter(volume ->
                                    volume.live()
                                            && volume.publications()
                                                            .of(ReplicationRow.NODE)
                                                            .isEmpty()
                                                    == (group.state().role() == GroupRole.PRIMARY))
                            .isPresent(),
                    "volume %s of replication group %s is missing, or its publications do not fit the role",
                    id,
                    group.name());
            add(
                    tables,
                    "replicated volume",
                    Schema.REPLICATED,
                    id,
                    new ReplicatedVolume(group.name(), 0, 0, 0));
        }
    }

    private static void checkDeletions(Tables tables) {
        for (DeletedVolume row : tables.table(Schema.DELETED_VOLUMES).rows()) {
            check(
                    DeletionRule.find(tables, row.volume()).equals(Optional.of(row)),
                    "deleted volume %s is missing, or is not published to %s",
                    row.key(),
                    DeletedVolume.NODE);
        }
        checkKeys(
                tables.table(Schema.VOLUME_SETTINGS),
                id ->
                        DeletionRule.isProtected(tables, id)
                                ? JobRule.isAlive(tables, id)
                                : tables.volumes().get(id).isPresent(),
                "volume %s has settings, but is missing");
    }

    private static void checkFormerNames(Tables tables) {
        Set<String> reserved = new HashSet<>();
        tables.volumes()
                .scan((_, volume) -> {
                    for (String name : volume.formerNames()) {
                        check(
                                reserved.add(name) && tables.names().get(name).isEmpty(),
                                "the former name '%s' of volume %s appears twice",
                                name,
                                volume.id());
                    }
                });
    }

    private static void checkNvmeSlots(Tables tables) {
        Set<Integer> slots = new HashSet<>();
        for (ServerRow server : tables.servers().rows()) {
            check(
                    server.nvme().map(port -> slots.add(port.slot())).orElse(true),
                    "server %s has the NVMe slot of another server",
                    server.id());
        }
    }

    private static void check(Tables tables, Counters next, JobRow job) {
        checkAllocated("job", job.id(), next.nextVolume());
        check(
                !job.volumes().isEmpty()
                        && job.volumes().stream().allMatch(id -> JobRule.isAlive(tables, id)),
                "a volume of job %s is missing",
                job.id());
        check(
                !job.state().running()
                        || tables.runners()
                                .has(job.state().runner(), runner -> runner.job() == job.id()),
                "the runner of job %s is missing, or has another job",
                job.id());
    }

    private static void check(Tables tables, DrillRow drill) {
        check(
                tables.jobs().get(drill.job()).isPresent()
                        && drill.run().stream()
                                .allMatch(run -> tables.runners().get(run.runner()).isPresent()),
                "the job or the runner of drill %s is missing",
                drill.job());
        check(
                drill.volume().stream()
                        .allMatch(volume ->
                                drill.state().running()
                                        && DrillRule.isTemporary(tables, volume.id())),
                "the volume of drill %s is missing, or is not a temporary one",
                drill.job());
    }

    private static void check(Tables tables, RunnerRow runner) {
        check(
                runner.job() == 0
                        || tables.jobs()
                                .has(runner.job(), job -> job.state().runner() == runner.id()),
                "the job of runner %s is missing, or has another runner",
                runner.name());
    }

    private static void check(Tables tables, DeviceRow device) {
        check(
                tables.servers().get(device.server()).isPresent(),
                "device %s is on server %s, which is missing",
                device.id(),
                device.server());
    }

    private static void complete(Tables tables, Counters next, VolumeRow volume) {
        checkAllocated("volume", volume.id().value(), next.nextVolume());
        check(!volume.extents().isEmpty(), "volume %s has no extents", volume.id());
        for (int i = 0; i < volume.extents().size(); i++) {
            ExtentId id = volume.extents().get(i);
            int index = i;
            check(
                    tables.extents()
                            .get(id)
                            .filter(row -> row.volume().equals(volume.id()) && row.index() == index)
                            .isPresent(),
                    "extent %s of volume %s is missing, or belongs to another volume",
                    id,
                    volume.id());
        }
        check(
                !volume.recoverable() || DeletionRule.find(tables, volume.id()).isPresent(),
                "the record of the deletion of volume %s is missing",
                volume.id());
        if (Views.hasName(tables, volume) && DrillRule.volume(tables, volume.name()).isEmpty()) {
            add(tables, "the name", Schema.NAMES, volume.name(), volume.id());
        }
    }

    private static void check(Tables tables, Counters next, ExtentRow extent) {
        checkAllocated("extent", extent.id().value(), next.nextExtent());
        check(
                tables.volumes()
                        .get(extent.volume())
                        .filter(volume -> extent.index() < volume.extents().size())
                        .filter(volume -> volume.extents().get(extent.index()).equals(extent.id()))
                        .isPresent(),
                "extent %s does not belong to volume %s",
                extent.id(),
                extent.volume());
        for (MirrorId mirror : extent.mirrors()) {
            check(
                    tables.locations().has(mirror, at -> at.extent().equals(extent.id())),
                    "mirror %s of extent %s has no location, or belongs to another extent",
                    mirror,
                    extent.id());
        }
    }

    private static void countUsage(Tables tables, Counters next) {
        Map<DeviceId, Usage> usage = new HashMap<>();
        tables.locations()
                .scan((_, at) -> {
                    checkAllocated("mirror", at.mirror().value(), next.nextMirror());
                    long bytes = bytes(tables, at);
                    usage.merge(
                            at.device(), Usage.NONE.plus(bytes), (before, _) -> before.plus(bytes));
                });
        usage.forEach(tables.table(Schema.USAGE)::put);
    }

    private static long bytes(Tables tables, LocationRow at) {
        check(
                Views.deviceOnServer(tables, at.device(), at.server()).isPresent(),
                "mirror %s is on device %s of server %s, which is missing",
                at.mirror(),
                at.device(),
                at.server());
        Optional<ExtentRow> extent =
                tables.extents()
                        .get(at.extent())
                        .filter(row -> row.mirrors().contains(at.mirror()));
        check(
                extent.isPresent(),
                "mirror %s does not belong to extent %s",
                at.mirror(),
                at.extent());
        ExtentRow row = extent.orElseThrow();
        return tables.volumes().require(row.volume()).extentSize(row.index());
    }

    private static void complete(Tables tables, Counters next, SnapshotRow snapshot) {
        checkAllocated("snapshot", snapshot.id().value(), next.nextVolume());
        check(
                tables.volumes().get(snapshot.volume()).isPresent(),
                "snapshot %s is of volume %s, which is missing",
                snapshot.id(),
                snapshot.volume());
        if (!snapshot.taken()) {
            tables.put(Schema.PLANNED, snapshot.id(), snapshot.volume());
        }
    }

    @FormatMethod
    private static void check(boolean fits, String otherwise, Object... arguments) {
        if (!fits) {
            throw StorageException.invalid(
                    "these tables are inconsistent: " + otherwise.formatted(arguments));
        }
    }

    private static void checkAllocated(String what, long id, long next) {
        check(id > 0 && id < next, "%s %s has an id that was never allocated", what, id);
    }

    /** Checks that each key of a table refers to something that exists. */
    private static <K> void checkKeys(
            TableView<K, ?> table, Predicate<K> exists, String otherwise) {
        table.scan((key, _) -> check(exists.test(key), "%s", otherwise.formatted(key)));
    }
}
