package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.advertiseNvme;
import static io.ashlar.metadata.catalog.Cluster.cloneSnapshot;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.periodic.TemporarySnapshotExpiry;
import io.ashlar.metadata.catalog.rules.HoldRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Hold;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.Liveness;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TemporaryHold;
import io.ashlar.metadata.table.Schema;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Neither retention nor a full device deletes a snapshot that is still needed. */
class HoldsTest {

    private static final long HOUR = 3_600_000;

    private final ApiCluster cluster = new ApiCluster();
    private final VolumeId db = cluster.make("db");
    private final long schedule = cluster.addSchedule("db");
    private final SnapshotRow oldest = fire();
    private final Schedules schedules = new Schedules();
    private final UUID id = UUID.randomUUID();

    private SnapshotRow fire() {
        cluster.now += HOUR;
        cluster.accepted(new Command.FireSchedule(schedule, cluster.now, cluster.now));
        return takePlanned();
    }

    private SnapshotRow takePlanned() {
        cluster.take(db, cluster.tables.snapshots().rows().getLast().id());
        return cluster.tables.snapshots().rows().getLast();
    }

    private Command hold(boolean renewal) {
        return new Command.HoldSnapshot(new HoldRow(id, oldest.key(), "a backup", 0), renewal);
    }

    /**
     * Returns the snapshots that the leader deletes for full devices, or would delete for
     * retention.
     */
    private List<SnapshotId> expired(boolean full) {
        cluster.accepted(Cluster.DELETE_FOR_SPACE);
        ShortDevices devices = new ShortDevices(cluster);
        devices.store(
                db,
                IntStream.range(0, cluster.tables.snapshots().rows().size())
                        .mapToObj(i -> ShortDevices.span(i, i, 200))
                        .toArray(MirrorSpace.Span[]::new));
        cluster.now += 60_000;
        return Stream.concat(
                        schedules
                                .due(cluster.tables, cluster.now, cluster.now * 1_000_000)
                                .stream(),
                        devices.run(full ? 40 : 0).stream())
                .filter(Command.ExpireSnapshot.class::isInstance)
                .map(command -> ((Command.ExpireSnapshot) command).snapshot())
                .toList();
    }

    private List<Hold> holds() {
        return ((Answer.Holds) cluster.catalog.ask(new Query.ListHolds(Optional.empty()))).holds();
    }

    @Test
    void onlyATemporarySnapshotIsDeletedWhenItsProcessHasDied() {
        SnapshotRow temporary = fire();
        cluster.accepted(hold(false));
        cluster.accepted(
                new Command.HoldSnapshot(
                        new HoldRow(
                                TemporaryHold.id(temporary.key()), temporary.key(), "an export", 0),
                        false));
        cluster.now += TemporaryHold.TIMEOUT.toMillis();
        assertEquals(List.of(), TemporarySnapshotExpiry.due(cluster.tables, cluster.now - 1));

        TemporarySnapshotExpiry.due(cluster.tables, cluster.now).forEach(cluster::accepted);
        assertEquals(List.of(oldest), cluster.tables.snapshots().rows());
        assertEquals(List.of(), TemporarySnapshotExpiry.due(cluster.tables, cluster.now));
    }

    @Test
    void theSourceOfARevertOutlivesAFullDeviceAndItsSchedule() {
        SnapshotRow second = fire();
        fire();
        RewriteAttempt revert = new RewriteAttempt(cluster.tables, db);
        Event planned = cluster.plan(new Command.ExpireSnapshot(db, oldest.id(), ""));
        cluster.accepted(revert.start(RewriteSource.ofSnapshot(oldest), false));

        assertFalse(cluster.applies(planned));
        assertEquals(List.of(second.id()), expired(true));
        cluster.refused(ErrorCode.IN_USE, new Command.RemoveSchedule(schedule, true));

        cluster.accepted(revert.end(RewriteRow.End.UNDONE));
        fire();
        assertEquals(List.of(oldest.id()), expired(false));
    }

    @Test
    void aHoldWhoseOwnerHasGoneIsListedAndKeepsTheSnapshotUntilItIsReleased() {
        fire();
        fire();
        cluster.accepted(hold(false));
        assertEquals(List.of(true), holds().stream().map(Hold::active).toList());

        assertEquals(List.of(), expired(false));
        assertEquals(
                List.of(
                        new Hold(
                                "db@" + oldest.name(),
                                Hold.Kind.PROCESS,
                                id.toString(),
                                "a backup",
                                false)),
                holds());

        cluster.accepted(new Command.ReleaseHold(id));
        cluster.refused(ErrorCode.NOT_FOUND, hold(true));
        assertEquals(List.of(oldest.id()), expired(false));
    }

    @Test
    void aUserCanDeleteAHeldSnapshotOnceItsOwnerHasGone() {
        Command delete = new Command.DeleteSnapshot("db", oldest.name());
        cluster.accepted(hold(false));
        cluster.now += Liveness.TIMEOUT.toMillis() - 1;
        cluster.accepted(hold(true));
        cluster.now += Liveness.TIMEOUT.toMillis() - 1;
        cluster.refused(ErrorCode.HELD, delete);
        cluster.refused(ErrorCode.HELD, new Command.DeleteVolume("db", false, true));
        Event renewal = cluster.plan(hold(true));

        cluster.now++;
        cluster.accepted(delete);

        assertFalse(cluster.applies(renewal));
        assertEquals(List.of(), cluster.tables.table(Schema.HOLDS).rows());
    }

    @Test
    void aTruncatedListHasEveryHoldThatCanBeReleased() {
        cluster.accepted(cloneSnapshot("db", oldest.name(), "clone", 3));
        SnapshotRow newer = fire();
        IntStream.range(0, HoldRule.MAX_HOLDS)
                .mapToObj(i -> new HoldRow(new UUID(0, i), newer.key(), "a backup", 0))
                .forEach(row -> cluster.tables.table(Schema.HOLDS).put(row.id(), row));

        assertEquals(HoldRule.MAX_HOLDS, holds().size());
        assertFalse(holds().stream().anyMatch(hold -> hold.id().isEmpty()));
    }

    @Test
    void aFullDeviceSparesTheSnapshotsOfBackupsAndClones() {
        cluster.accepted(cloneSnapshot("db", oldest.name(), "clone", 3));
        long job = cluster.addJob("db");
        cluster.accepted(new Command.RegisterRunner(1, "runner"));
        cluster.accepted(new Command.StartJob(job, 0, 1, cluster.now));
        takePlanned();

        assertEquals(List.of(), expired(true));
        assertEquals(
                List.of(Hold.Kind.CLONE, Hold.Kind.BACKUP_SCHEDULE),
                holds().stream().map(Hold::kind).toList());
    }

    @Test
    void retentionSparesASnapshotThatAHostReads() {
        fire();
        fire();
        cluster.accepted(advertiseNvme(1, "127.0.0.1"));
        String name = "db@" + oldest.name();
        cluster.accepted(
                new Command.PublishVolume(name, "nqn.2014-08.org.example:host", true, true));
        assertEquals(List.of(), expired(false));

        cluster.accepted(new Command.UnpublishVolume(name, "", 0));
        assertEquals(List.of(oldest.id()), expired(false));
    }
}
