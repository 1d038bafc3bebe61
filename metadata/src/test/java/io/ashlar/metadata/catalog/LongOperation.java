package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.server;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.Liveness;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.table.Schema;
import java.util.List;
import java.util.UUID;

/** The operations on volume db that {@link PairsTest} holds halfway. */
enum LongOperation {
    REVERT(PairWorkers.Work.REWRITE, PairStorage.WORK),
    RESTORE(PairWorkers.Work.REWRITE, PairStorage.WORK),
    IMPORT(PairWorkers.Work.REWRITE, PairStorage.WORK),
    /** A revert whose process is killed halfway, and which is undone in the end. */
    KILLED_REVERT(PairWorkers.Work.REWRITE, PairStorage.WORK),
    MANUAL_BACKUP(PairWorkers.Work.BACKUP, 0),
    SCHEDULED_BACKUP(PairWorkers.Work.BACKUP, 0),
    DRILL(PairWorkers.Work.DRILL, PairStorage.WORK),
    SEND_POINT(PairWorkers.Work.REPLICATION, 0),
    RECEIVE_POINT(PairWorkers.Work.REPLICATION, PairStorage.WORK),
    FLATTEN(PairWorkers.Work.FLATTEN, PairStorage.WORK),
    /** It begins with the creation of db, so it has a cluster of its own. */
    INSTANT_RESTORE(PairWorkers.Work.FLATTEN, PairStorage.WORK),
    MOVE(PairWorkers.Work.COPY, PairStorage.WORK / 2),
    DEVICE_DRAIN(PairWorkers.Work.COPY, 3 * PairStorage.WORK / 2),
    SERVER_DRAIN(PairWorkers.Work.COPY, 3 * PairStorage.WORK / 2),
    REPAIR(PairWorkers.Work.COPY, 3 * PairStorage.WORK / 2);

    private static final UUID ID = new UUID(0xB, 1);
    private static final RewriteSource IMAGE =
            new RewriteSource(RewriteSource.Kind.IMPORT, "/disk.img", "1", 0, "", "", false);

    final PairWorkers.Work work;

    /** The most that it stores on one device. */
    final long bytes;

    LongOperation(PairWorkers.Work work, long bytes) {
        this.work = work;
        this.bytes = bytes;
    }

    static Command startRewrite(
            VolumeRow volume, UUID attempt, RewriteSource source, boolean force) {
        RewriteRow row =
                RewriteRow.of(
                        volume.id(),
                        attempt,
                        source,
                        RewriteAttempt.PREVIOUS,
                        RewriteProgress.Undo.SNAPSHOT,
                        attempt,
                        "a test");
        boolean takesOver = RewriteRow.describe(volume).isPresent();
        return new Command.StartRewrite(
                takesOver ? row.replacing() : row, volume.publications().changes(), force);
    }

    private RewriteSource source(PairCluster c) {
        return this == RESTORE
                ? RewriteAttempt.BACKUP
                : this == IMPORT ? IMAGE : RewriteSource.ofSnapshot(c.source);
    }

    /** Submits the first command, and returns whether it was accepted. */
    boolean begin(PairCluster c) {
        if (this == REPAIR) {
            c.stopped.add(server(2));
        }
        if (this == INSTANT_RESTORE) {
            return true;
        }
        if (this == DRILL) {
            return c.workers.startDrill(bytes);
        }
        if (this == RECEIVE_POINT) {
            return c.replication.rejoin();
        }
        return c.succeeds(
                switch (this) {
                    case REVERT, RESTORE, IMPORT, KILLED_REVERT ->
                            startRewrite(c.volume(c.db), ID, source(c), false);
                    case MANUAL_BACKUP ->
                            new Command.HoldSnapshot(
                                    new HoldRow(ID, c.source.key(), "a backup", 0), false);
                    case SCHEDULED_BACKUP ->
                            new Command.StartJob(c.job, 0, PairCluster.RUNNER, c.millis);
                    case SEND_POINT -> PairReplication.create(false);
                    case DRILL, RECEIVE_POINT, INSTANT_RESTORE ->
                            throw new AssertionError("it takes several commands");
                    case FLATTEN -> new Command.FlattenVolume(c.db);
                    case MOVE -> move(c, List.of(device(3)));
                    case DEVICE_DRAIN -> new Command.DrainDevice(server(2), device(2), true);
                    case SERVER_DRAIN -> new Command.DrainServer(server(2), true);
                    case REPAIR -> new Command.ExpireServer(server(2), 1);
                });
    }

    private static Command move(PairCluster c, List<DeviceId> targets) {
        return new Command.MoveMirrors(
                List.of(c.mirrorOn(c.db, 2).orElseThrow()), targets, MirrorMove.Reason.OPERATOR);
    }

    boolean isHalfway(PairCluster c) {
        return switch (work) {
            case REWRITE -> c.storage.content(c.db).equals(PairStorage.MIXED);
            case REPLICATION ->
                    !c.replication.halfRead.isEmpty()
                            || c.storage.content(c.db).equals(PairStorage.MIXED);
            case BACKUP -> !c.workers.halfRead.isEmpty();
            case DRILL -> !c.workers.halfRestored.isEmpty();
            case FLATTEN -> c.storage.inherited(c.db) < PairStorage.WORK;
            case COPY ->
                    c.mirrorOn(c.db, 3).filter(mirror -> c.storage.stored(mirror) > 0).isPresent();
        };
    }

    /** Stops its progress. */
    void hold(PairCluster c) {
        c.workers.paused.add(work);
        if (this == KILLED_REVERT) {
            c.workers.killed.add(ID);
            c.millis += Liveness.TIMEOUT.toMillis();
        }
    }

    /**
     * Lets it continue. It undoes a killed rewrite, and repeats a cancelled move or a failed drill.
     */
    void resume(PairCluster c) {
        c.workers.paused.clear();
        if (c.tables
                .rewrites()
                .get(c.db)
                .filter(row -> c.workers.killed.contains(row.attempt()))
                .isPresent()) {
            UUID attempt = c.newId();
            c.workers.undoing.add(attempt);
            c.accepted(startRewrite(c.volume(c.db), attempt, source(c), false));
        }
        if (this == DRILL
                && c.tables
                        .table(Schema.DRILLS)
                        .get(c.job)
                        .filter(row -> !row.state().running() && row.state().failures() > 0)
                        .isPresent()) {
            c.workers.startDrill(bytes);
        }
        if (this == MOVE
                && c.isSettled()
                && c.tables.volumes().get(c.db).isPresent()
                && !hasResult(c)) {
            c.submit(move(c, List.of(device(3), device(4))));
        }
    }

    /** Whether it has had its effect, or is a rewrite that was refused before it wrote. */
    boolean hasResult(PairCluster c) {
        if (c.tables.volumes().get(c.db).isEmpty()) {
            return false;
        }
        String content = c.storage.content(c.db);
        boolean refused = c.workers.refused.contains(c.db);
        return switch (this) {
            case REVERT -> refused || content.equals(c.storage.contentOf(c.source));
            case RESTORE, IMPORT -> refused || content.equals(source(c).name());
            case KILLED_REVERT ->
                    c.workers.killed.isEmpty()
                            ? REVERT.hasResult(c)
                            : content.equals(c.storage.contentBeforeRewrite(c.db));
            case MANUAL_BACKUP ->
                    c.workers.backups.stream()
                            .anyMatch(row -> row.snapshot().equals(c.source.id()));
            case SCHEDULED_BACKUP ->
                    c.workers.backups.stream().anyMatch(row -> row.snapshot().value() > c.job);
            case DRILL ->
                    c.tables
                            .table(Schema.DRILLS)
                            .get(c.job)
                            .filter(row -> row.state().succeededMillis() != 0)
                            .isPresent();
            case SEND_POINT -> c.replication.transferred;
            case RECEIVE_POINT -> content.equals(PairReplication.RECEIVED);
            case FLATTEN, INSTANT_RESTORE -> c.volume(c.db).origin().isEmpty();
            case MOVE, DEVICE_DRAIN, SERVER_DRAIN, REPAIR -> c.mirrorOn(c.db, 2).isEmpty();
        };
    }

    /**
     * Whether a command is a user's or runner's explicit request to end this operation.
     *
     * @param earlier whether the command was accepted before this operation began
     */
    boolean isEndedBy(Command command, boolean earlier) {
        boolean ownedByProcess =
                this == MANUAL_BACKUP
                        || (work == PairWorkers.Work.REWRITE && this != KILLED_REVERT);
        return switch (command) {
            case Command.IfMatch c -> isEndedBy(c.command(), earlier);
            case Command.OnBehalf c -> isEndedBy(c.command(), earlier);
            case Command.DeleteVolume c ->
                    c.name().equals("db") && (c.force() || earlier || !ownedByProcess);
            case Command.StartRewrite c ->
                    work == PairWorkers.Work.REWRITE && (c.force() || !ownedByProcess);
            // Applying an event uses no clock, so it cannot tell that a hold's owner is alive.
            case Command.DeleteSnapshot _, Command.RemoveSchedule _ ->
                    this == MANUAL_BACKUP && earlier;
            case Command.DeleteReplication _ -> work == PairWorkers.Work.REPLICATION;
            case Command.ChangeRole c ->
                    this == RECEIVE_POINT && c.change() == RoleChange.FORCE_PROMOTE;
            case Command.ReleaseHold _ -> this == MANUAL_BACKUP;
            case Command.RemoveJob _, Command.RemoveRunner _ ->
                    this == SCHEDULED_BACKUP || this == DRILL;
            case Command.EndJob _ -> this == SCHEDULED_BACKUP;
            // It turns drills off.
            case Command.SetSchedule c ->
                    this == DRILL
                            && c.settings().backup().isPresent()
                            && c.settings().drillEvery().isEmpty();
            case Command.DrainDevice c -> this == DEVICE_DRAIN && !c.draining();
            case Command.DrainServer c -> this == SERVER_DRAIN && !c.draining();
            default -> false;
        };
    }
}
