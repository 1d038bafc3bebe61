package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.snapshotTaken;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Models of the coordinators and client processes of a {@link PairCluster}. They carry out whatever
 * work the tables show, half of its data in each step. Server 1 coordinates every volume.
 */
final class PairWorkers {

    /** The kinds of work that take several steps. */
    enum Work {
        REWRITE,
        BACKUP,
        FLATTEN,
        COPY,
        DRILL,
        REPLICATION
    }

    /** The work on volume db that makes no progress, although its owner is alive. */
    final Set<Work> paused = EnumSet.noneOf(Work.class);

    /** The attempts at rewrites whose process was killed. */
    final Set<UUID> killed = new HashSet<>();

    /** The attempts that go back to the previous content. */
    final Set<UUID> undoing = new HashSet<>();

    /** The volumes whose rewrite was refused before its first write. */
    final Set<VolumeId> refused = new HashSet<>();

    /** The snapshots of which a backup has read one half. */
    final Set<SnapshotKey> halfRead = new HashSet<>();

    /** The temporary volumes to which a drill has restored one half. */
    final Set<VolumeId> halfRestored = new HashSet<>();

    /** The completed backups. */
    final List<BackupRow> backups = new ArrayList<>();

    private final PairCluster cluster;
    private final TablesView tables;
    private final PairStorage storage;
    private Set<VolumeId> grantedFlattens = Set.of();

    PairWorkers(PairCluster cluster) {
        this.cluster = cluster;
        this.tables = cluster.tables;
        this.storage = cluster.storage;
    }

    private boolean runs(Work work, VolumeId volume) {
        return !paused.contains(work) || !volume.equals(cluster.db);
    }

    private List<RewriteRow> liveRewrites() {
        return tables.rewrites().rows().stream()
                .filter(row -> !killed.contains(row.attempt()))
                .toList();
    }

    void sendHeartbeats() {
        liveRewrites()
                .forEach(row ->
                        cluster.accepted(
                                update(row, row.progress().phase(), written(row), List.of())));
        tables.table(Schema.HOLDS)
                .rows()
                .forEach(row -> cluster.accepted(new Command.HoldSnapshot(row, true)));
    }

    SpaceDemand demand() {
        return new SpaceDemand(
                tables.volumes().rows().stream()
                        .filter(row -> FlattenRule.mustCopy(tables, row))
                        .map(row ->
                                new SpaceDemand.Flatten(
                                        row.id(),
                                        List.of(storage.inherited(row.id())),
                                        grantedFlattens.contains(row.id())))
                        .toList(),
                List.of());
    }

    void work() {
        grantedFlattens =
                demand().flattens().isEmpty()
                        ? Set.of()
                        : SpaceRule.of(tables, cluster.group().view()).grantedFlattens().keySet();
        liveRewrites().forEach(this::rewrite);
        tables.table(Schema.HOLDS).rows().forEach(this::backUp);
        tables.jobs().rows().stream().filter(row -> row.state().running()).forEach(this::run);
        tables.table(Schema.DRILLS).get(cluster.job).ifPresent(this::drill);
        if (runs(Work.REPLICATION, cluster.db)) {
            cluster.replication.work();
        }
        for (VolumeRow row : tables.volumes().rows()) {
            tables.volumes().get(row.id()).ifPresent(this::coordinate);
        }
    }

    private static long written(RewriteRow row) {
        return row.progress().written().stream().findFirst().orElse(0L);
    }

    private static Command update(
            RewriteRow row, RewriteProgress.Phase phase, long written, List<Long> required) {
        boolean reserves = phase != RewriteProgress.Phase.PREPARING;
        return new Command.UpdateRewrite(
                row.volume(),
                row.attempt(),
                new RewriteProgress(
                        row.progress().version() + 1,
                        phase,
                        RewriteProgress.Undo.SNAPSHOT,
                        reserves ? List.of(PairStorage.WORK) : List.of(),
                        reserves ? List.of(written) : List.of(),
                        "",
                        phase == RewriteProgress.Phase.WRITING
                                ? Optional.of(
                                        new RewriteProgress.Checkpoint(
                                                written == PairStorage.WORK ? 1 : 0, 0))
                                : Optional.empty()),
                required);
    }

    private void rewrite(RewriteRow row) {
        VolumeId volume = row.volume();
        if (!row.progress().mixed()) {
            prepare(row);
        } else if (undoing.contains(row.attempt())) {
            cluster.accepted(update(row, RewriteProgress.Phase.UNDOING, written(row), List.of()));
            storage.setContent(volume, read(volume, row.previous()));
            end(row, RewriteRow.End.UNDONE);
        } else if (runs(Work.REWRITE, volume) && storage.write(volume, PairStorage.WORK / 2)) {
            RewriteSource source = row.source();
            String content =
                    source.kind() == RewriteSource.Kind.REVERT
                            ? read(volume, source.name())
                            : source.name();
            long written = written(row) + PairStorage.WORK / 2;
            storage.setContent(volume, written < PairStorage.WORK ? PairStorage.MIXED : content);
            cluster.accepted(update(row, RewriteProgress.Phase.WRITING, written, List.of()));
            if (written == PairStorage.WORK) {
                assertEquals(
                        row.replaced() ? 0 : 1,
                        tables.rewrites().require(volume).completeExtents(0));
                end(row, RewriteRow.End.FINISHED);
            }
        }
    }

    /** Requests the snapshot of the previous content, and then the permission to write. */
    private void prepare(RewriteRow row) {
        Command next =
                cluster.snapshots(row.volume()).stream()
                                .anyMatch(s -> s.name().equals(row.previous()))
                        ? update(row, RewriteProgress.Phase.WRITING, 0, List.of(PairStorage.WORK))
                        : Cluster.planSnapshot(
                                cluster.newId(),
                                cluster.volume(row.volume()).name(),
                                row.previous(),
                                cluster.millis);
        if (cluster.submit(next) instanceof Answer.Rejected why
                && why.code() != ErrorCode.UNAVAILABLE) {
            refused.add(row.volume());
            end(row, RewriteRow.End.UNDONE);
        }
    }

    private void end(RewriteRow row, RewriteRow.End end) {
        cluster.accepted(new Command.EndRewrite(row.volume(), row.attempt(), end));
    }

    private String read(VolumeId volume, String snapshot) {
        return storage.read(volume, snapshot)
                .orElseThrow(
                        () -> new AssertionError("a snapshot was deleted while it was being read"));
    }

    private void backUp(HoldRow hold) {
        if (backUp(tables.snapshots().get(hold.snapshot()).orElseThrow(), 0, 0)) {
            cluster.accepted(new Command.ReleaseHold(hold.id()));
        }
    }

    private void run(JobRow job) {
        long epoch = job.state().epoch();
        Optional<SnapshotRow> snapshot =
                cluster.snapshots(job.volumes().getFirst()).stream()
                        .filter(row -> row.schedule() == job.id())
                        .findFirst();
        if (snapshot.isEmpty()) {
            cluster.accepted(new Command.EndJob(job.id(), epoch, false, "its snapshot is gone"));
        } else if (snapshot.get().taken() && backUp(snapshot.get(), job.id(), epoch)) {
            cluster.accepted(new Command.EndJob(job.id(), epoch, true, ""));
        }
    }

    /**
     * Starts a drill of volume db that restores this much, and returns whether it has its volume.
     */
    boolean startDrill(long bytes) {
        cluster.submit(
                new Command.SetSchedule(
                        List.of("db"),
                        ScheduleSettings.ofBackups(
                                new Recurrence(PairCluster.HOURLY, 0),
                                PairCluster.TASK,
                                Optional.of(PairCluster.HOURLY)),
                        cluster.millis));
        long epoch = tables.table(Schema.DRILLS).get(cluster.job).orElseThrow().state().epoch();
        DrillRun run = new DrillRun(cluster.job, epoch + 1, PairCluster.RUNNER);
        return cluster.succeeds(new Command.StartDrill(run))
                && cluster.succeeds(
                        new Command.CreateDrillVolume(
                                run,
                                cluster.newId(),
                                cluster.db,
                                512 * PairCluster.MIB,
                                List.of(bytes)));
    }

    /** Restores half of a drill's data. The drill fails if its volume cannot be written. */
    private void drill(DrillRow row) {
        if (row.run().isEmpty() || !runs(Work.DRILL, cluster.db)) {
            return;
        }
        Optional<DrillVolume> volume =
                row.volume()
                        .filter(made ->
                                cluster.extent(made.id()).current().stream()
                                        .anyMatch(this::online));
        if (volume.isEmpty()
                || !storage.write(volume.get().id(), volume.get().reserved().getFirst() / 2)) {
            cluster.accepted(new Command.EndDrill(row.run().get(), "it cannot write", false));
        } else if (!halfRestored.add(volume.get().id())) {
            cluster.accepted(new Command.EndDrill(row.run().get(), "", false));
        }
    }

    /** Reads half of a snapshot, and returns whether its backup is complete. */
    private boolean backUp(SnapshotRow row, long job, long epoch) {
        String content = read(row.volume(), row.name());
        if (!runs(Work.BACKUP, row.volume()) || halfRead.add(row.key())) {
            return false;
        }
        BackupRow backup =
                new BackupRow(row.volume(), row.id(), row.atMillis(), "/store", content, List.of());
        backups.add(backup);
        cluster.submit(
                new Command.RecordBackup(backup, job, epoch)); // refused if the volume is deleted
        return true;
    }

    private void reportSource(SourceRow row) {
        SourceRow.Claim claim = new SourceRow.Claim(PairCluster.RUNNER, row.id());
        long copied = PairStorage.WORK - storage.inherited(row.volume());
        cluster.submit(new Command.ClaimSource(row.volume(), row.version(), claim));
        cluster.submit(
                new Command.ReportSource(
                        row.volume(),
                        claim,
                        new SourceProgress(true, "", 0, List.of(copied), copied, List.of())));
    }

    /** Removes the sources that no volume needs. The others must refuse that. */
    void removeSources() {
        tables.table(Schema.SOURCES)
                .rows()
                .forEach(row -> cluster.submit(new Command.RemoveSource(row.volume())));
    }

    /** Does one step of a volume's work. The volume has a lease only while it has work. */
    void coordinate(VolumeRow volume) {
        VolumeId id = volume.id();
        ExtentRow extent = cluster.extent(id);
        List<SnapshotRow> pending =
                cluster.snapshots(id).stream().filter(row -> !row.taken()).toList();
        boolean flattens = FlattenRule.mustCopy(tables, volume);
        boolean needed =
                flattens
                        || !pending.isEmpty()
                        || !extent.retiring().isEmpty()
                        || !extent.mirrors().stream()
                                .allMatch(m -> extent.current().contains(m) && online(m))
                        || liveRewrites().stream().anyMatch(row -> row.volume().equals(id));
        if (!needed) {
            volume.lease()
                    .holder()
                    .ifPresent(holder ->
                            cluster.submit(
                                    new Command.ReleaseLease(id, holder, volume.lease().epoch())));
        } else if (extent.current().stream().anyMatch(this::online)
                && cluster.submit(new Command.AcquireLease(id, cluster.process(1), true))
                        instanceof Answer.LeaseGranted lease) {
            pending.forEach(
                    row -> cluster.submit(nextStep(row, cluster.volume(id), lease.epoch())));
            changeMembers(volume, extent, lease.epoch());
            if (flattens && storage.inherited(id) == 0) {
                cluster.submit(new Command.OriginCopied(id, lease.epoch()));
            } else if (flattens
                    && (volume.hasSource() || grantedFlattens.contains(id))
                    && runs(Work.FLATTEN, id)) {
                storage.flatten(id);
                SourceRule.of(tables, id).ifPresent(this::reportSource);
            }
        }
    }

    /** Returns the command that brings a planned snapshot closer to being taken. */
    private static Command nextStep(SnapshotRow row, VolumeRow volume, long epoch) {
        return switch (row.group().map(SnapshotGroup::stage).orElse(SnapshotGroup.Stage.HOLDING)) {
            case PLANNED ->
                    new Command.AdvanceSnapshot(
                            row.volume(), row.id(), epoch, SnapshotGroup.Stage.READY);
            case READY ->
                    new Command.AdvanceSnapshot(
                            row.volume(), row.id(), epoch, SnapshotGroup.Stage.HOLDING);
            case HOLDING, CUT, TAKEN -> snapshotTaken(volume, row.id(), epoch, 5);
        };
    }

    /** Makes at most one change to an in-sync set. */
    private void changeMembers(VolumeRow volume, ExtentRow row, long epoch) {
        boolean enough = row.staying() >= volume.policy().mirrors();
        for (MirrorId mirror : row.mirrors()) {
            boolean wanted = online(mirror) && !(enough && row.retiring().contains(mirror));
            boolean inSync = row.inSync().contains(mirror);
            if (inSync && (!wanted || row.rolledBack().contains(mirror))) {
                change(new Command.RemoveMember(row.id(), epoch, row.setVersion(), mirror));
                return;
            }
            if (!inSync
                    && wanted
                    && runs(Work.COPY, volume.id())
                    && storage.copy(volume.id(), mirror)) {
                change(new Command.AddMember(row.id(), epoch, row.setVersion(), mirror));
                return;
            }
        }
    }

    private void change(Command.MemberChange change) {
        cluster.accepted(new Command.ChangeMembers(List.of(change)));
    }

    private boolean online(MirrorId mirror) {
        return Availability.isOnline(tables, mirror);
    }
}
