package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.answerOf;
import static io.ashlar.metadata.catalog.Cluster.refusal;
import static io.ashlar.metadata.catalog.Cluster.spaceReport;
import static io.ashlar.metadata.catalog.RewriteAttempt.BACKUP;
import static io.ashlar.metadata.catalog.RewriteAttempt.PREVIOUS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Liveness;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Reservation;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteProgress.Phase;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteRow.End;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.table.Schema;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A rewrite is a recorded state of its volume, which keeps every other use away from mixed content.
 */
class RewritesTest {

    private final ApiCluster cluster = new ApiCluster();
    private final VolumeId db = cluster.make("db");
    private final RewriteAttempt first = new RewriteAttempt(cluster.tables, db);
    private final RewriteAttempt second = new RewriteAttempt(cluster.tables, db);

    private void halfway(RewriteSource source) {
        cluster.accepted(first.start(source, false));
        cluster.snapshot(db, PREVIOUS);
        cluster.accepted(first.write());
    }

    private RewriteRow rewrite() {
        return cluster.tables.rewrites().get(db).orElseThrow();
    }

    private RewriteSource snapshot() {
        return RewriteSource.ofSnapshot(
                cluster.tables
                        .snapshots()
                        .get(new SnapshotKey(db, cluster.snapshot(db)))
                        .orElseThrow());
    }

    private static List<Command> uses(VolumeId db) {
        return List.of(
                new Command.PublishVolume("db", "host", false, false),
                Cluster.planSnapshot("db", "half"),
                new Command.GrowVolume(db, 2 * Cluster.GIB),
                new Command.RenameVolume("db", "other", false));
    }

    @Test
    void theScheduleOfANewVolumeWaitsForItsRestore() {
        cluster.accepted(first.startRestore(PREVIOUS, RewriteProgress.Undo.DELETION));
        cluster.accepted(ApiCluster.schedule("db"));
        long later = 4_000_000_000_000L;
        assertEquals(List.of(), new Schedules().due(cluster.tables, later, 0));
        cluster.accepted(first.end(RewriteRow.End.ABANDONED));
        assertEquals(1, new Schedules().due(cluster.tables, later, 0).size());
    }

    @Test
    void everyUseOfTheVolumeIsRefusedUntilTheRewriteEnds() {
        halfway(BACKUP);
        cluster.now += 3_600_000;

        assertEquals(
                Optional.of("restore of backup db@monday"), RewriteRow.describe(cluster.row(db)));
        List<Command> others =
                List.of(
                        new Command.UnpublishVolume("db", "", 0),
                        new Command.PublishVolume("db", RewriteRow.NODE, false, false),
                        new Command.SetLabels("db", Map.of(), Set.of(RewriteRow.LABEL)));
        for (Command use : Stream.concat(uses(db).stream(), others.stream()).toList()) {
            cluster.refused(
                    ErrorCode.IN_USE, "is being rewritten (restore of backup db@monday)", use);
        }
        cluster.accepted(new Command.SetLabels("db", Map.of("team", "a"), Set.of()));

        cluster.accepted(first.end(End.FINISHED));
        assertEquals(Map.of("team", "a"), cluster.row(db).labels());
        assertEquals(List.of(), cluster.row(db).publications().rows());
        uses(db).forEach(cluster::accepted);
    }

    @Test
    void anEventThatWasPlannedBeforeTheRewriteIsStale() {
        List<Event> planned = uses(db).stream().map(cluster::plan).toList();
        halfway(BACKUP);
        planned.forEach(event -> assertFalse(cluster.applies(event), event::toString));
    }

    @Test
    void aRewriteIsStaleOnceTheVolumeIsPublishedOrItsSourceIsDeleted() {
        Event revert = cluster.plan(first.start(snapshot(), false));
        Event restore = cluster.plan(first.start(BACKUP, false));
        cluster.accepted(new Command.DeleteSnapshot("db", "s"));
        assertFalse(cluster.applies(revert));
        cluster.accepted(new Command.PublishVolume("db", "host", false, false));
        assertFalse(cluster.applies(restore));
        cluster.refused(ErrorCode.IN_USE, first.start(BACKUP, true));
    }

    @Test
    void theFirstWriteWaitsForEarlierSnapshotsAndNeedsThePreviousContent() {
        SnapshotId pending = cluster.plannedSnapshot("db", "early").id();
        cluster.accepted(first.start(BACKUP, false));
        cluster.refused(ErrorCode.UNAVAILABLE, first.write());
        cluster.take(db, pending);
        cluster.refused(ErrorCode.CONFLICT, first.write());

        cluster.snapshot(db, PREVIOUS);
        Event write = cluster.plan(first.write());
        cluster.accepted(new Command.DeleteSnapshot("db", PREVIOUS));
        assertFalse(cluster.applies(write));
    }

    @Test
    void schedulesRecordWhyTheySkipTheVolume() {
        long schedule = cluster.addSchedule("db");
        long job = cluster.addJob("db");
        cluster.accepted(new Command.RegisterRunner(1, "runner"));
        halfway(BACKUP);

        cluster.accepted(new Command.FireSchedule(schedule, cluster.now, cluster.now));
        cluster.accepted(new Command.StartJob(job, 0, 1, cluster.now));

        assertTrue(
                cluster.tables
                        .schedules()
                        .get(schedule)
                        .orElseThrow()
                        .failure()
                        .contains("is being rewritten"));
        assertTrue(
                cluster.tables
                        .jobs()
                        .get(job)
                        .orElseThrow()
                        .state()
                        .failure()
                        .contains("is being rewritten"));
        assertEquals(1, cluster.tables.snapshots().rows().size());
    }

    @Test
    void bothSnapshotsOfARevertAreKeptUntilItEnds() {
        halfway(snapshot());
        cluster.now += 3_600_000;
        List<Command> deletions =
                List.of(
                        new Command.DeleteSnapshot("db", "s"),
                        new Command.DeleteSnapshot("db", PREVIOUS));
        deletions.forEach(deletion -> cluster.refused(ErrorCode.IN_USE, deletion));
        cluster.accepted(first.end(End.UNDONE));
        deletions.forEach(cluster::accepted);
    }

    @Test
    void aFurtherAttemptWaitsForTheFirstToStopAndThenFencesIt() {
        halfway(snapshot());
        long number = cluster.row(db).publications().rows().getFirst().number();
        cluster.refused(ErrorCode.HELD, second.start(BACKUP, false));
        cluster.now += Liveness.TIMEOUT.toMillis();

        cluster.refused(ErrorCode.CONFLICT, second.start(BACKUP, false));
        cluster.accepted(second.replace(BACKUP));

        assertTrue(rewrite().replaced() && rewrite().progress().mixed());
        assertEquals(
                List.of(number + 1),
                cluster.row(db).publications().rows().stream()
                        .map(Publications.Publication::number)
                        .toList());
        cluster.refused(ErrorCode.FENCED, first.write());
        cluster.accepted(second.end(End.UNDONE));
        cluster.refused(ErrorCode.FENCED, first.end(End.FINISHED));
    }

    @Test
    void beforeTheFirstWriteEachAttemptChoosesItsOwnWayBack() {
        cluster.accepted(first.startRestore("first", RewriteProgress.Undo.NONE));
        cluster.accepted(second.start(BACKUP, true));
        assertEquals(PREVIOUS, rewrite().previous());
        assertEquals(RewriteProgress.Undo.SNAPSHOT, rewrite().progress().undo());
    }

    @Test
    void usersCannotSetTheLabelOfRewrites() {
        Map<String, String> label = Map.of(RewriteRow.LABEL, "x");
        cluster.refused(ErrorCode.INVALID, new Command.SetLabels("db", label, Set.of()));
        cluster.refused(ErrorCode.INVALID, ApiCluster.newVolume("other").withLabels(label));
    }

    @Test
    void anAttemptThatReportedItsFailureIsTakenOverAtOnce() {
        halfway(BACKUP);
        cluster.accepted(first.update(Phase.WRITING, 0, 0, "the store is gone"));
        cluster.accepted(second.start(BACKUP, false));
        assertFalse(rewrite().replaced());
    }

    @Test
    void repeatedAndDelayedCommandsChangeNothing() {
        Command start = first.start(BACKUP, false);
        Command early = first.update(Phase.PREPARING, 0, 0, "");
        cluster.accepted(start);
        cluster.snapshot(db, PREVIOUS);
        Event delayed = cluster.plan(early);
        cluster.accepted(first.write());

        cluster.accepted(start);
        cluster.accepted(early);
        assertFalse(cluster.applies(delayed));
        assertEquals(Phase.WRITING, rewrite().progress().phase());

        cluster.accepted(first.end(End.FINISHED));
        cluster.accepted(first.end(End.FINISHED));
        cluster.rejected(start);
        assertEquals(
                new Answer.Rewrites(List.of(), true, cluster.now),
                cluster.catalog.ask(
                        new Query.ListRewrites(Optional.of(db), Optional.of(first.id))));
    }

    @Test
    void spaceIsReservedOnEveryMirrorOrRefused() {
        cluster.heartbeat(1, spaceReport(1, 70 * Cluster.GIB, 30 * Cluster.GIB));
        cluster.accepted(first.start(BACKUP, false));

        cluster.refused(ErrorCode.NO_SPACE, first.update(Phase.PREPARING, 30 * Cluster.GIB, 0, ""));
        cluster.accepted(first.update(Phase.PREPARING, 8192, 4096, ""));

        assertEquals(
                Collections.nCopies(3, new Reservation(8192, 4096)),
                List.copyOf(RewriteRule.reservations(cluster.tables).values()));
    }

    @Test
    void aNewLeaderReservesNothingUntilTheServersHaveReported() {
        cluster.accepted(first.start(BACKUP, false));
        Plan plan =
                Planner.plan(
                        cluster.tables,
                        LeaderView.NOTHING,
                        first.update(Phase.PREPARING, 8192, 0, ""));
        assertEquals(ErrorCode.UNAVAILABLE, refusal(answerOf(plan)));
    }

    @Test
    void onlyAnInterruptedRewriteEndsWithItsVolume() {
        halfway(BACKUP);
        Command delete = new Command.DeleteVolume("db", false, false, true);
        cluster.refused(ErrorCode.HELD, delete);
        cluster.now += Liveness.TIMEOUT.toMillis();

        cluster.accepted(delete);

        assertEquals(List.of(), cluster.tables.rewrites().rows());
        cluster.refused(ErrorCode.FENCED, first.write());
        cluster.accepted(new Command.DeleteSnapshot("db", PREVIOUS));
    }

    /**
     * The rewrite may have ended since the export, so that finishing it would destroy newer data.
     */
    @Test
    void aRewriteInImportedTablesIsContinuedOnlyByForce() {
        halfway(BACKUP);
        assertEquals(List.of(rewrite()), cluster.imported().rewrites().rows());
        TableRow imported = new NewBeginning(1_800_000_000).of(new TableRow.Rewrite(rewrite()));
        cluster.tables.put(Schema.REWRITES, db, ((TableRow.Rewrite) imported).row());

        cluster.refused(ErrorCode.CONFLICT, "imported tables", second.start(BACKUP, false));
        cluster.accepted(second.start(BACKUP, true));
    }

    @Test
    void anInterruptedRewriteIsAProblem() {
        halfway(BACKUP);
        Supplier<List<String>> kinds =
                () -> cluster.status().problems().stream().map(Problem::kind).toList();
        assertEquals(List.of(), kinds.get());
        cluster.now += Liveness.TIMEOUT.toMillis();
        assertEquals(List.of(ProblemKind.REWRITE_INTERRUPTED.id()), kinds.get());
    }

    @Test
    void theHistoryHasItsFirstWriteAndItsEnd() {
        halfway(BACKUP);
        cluster.accepted(first.write());
        cluster.accepted(first.end(End.ABANDONED));
        assertEquals(
                List.of("REWRITE_STARTED ", "REWRITE_ENDED abandoned"),
                cluster.tables.news().rows().stream()
                        .filter(row -> row.text().equals(BACKUP.description()))
                        .map(row -> row.kind() + " " + row.other())
                        .toList());
    }

    @Test
    void aTokenRewritesOnlyInsideItsPrefix() {
        long token = cluster.token("tenant", Role.VOLUMES, "x-", Quota.NONE);
        cluster.refused(ErrorCode.DENIED, ApiCluster.as(token, first.start(BACKUP, false)));
        halfway(BACKUP);
        cluster.refused(ErrorCode.DENIED, ApiCluster.as(token, first.write()));
        cluster.refused(ErrorCode.DENIED, ApiCluster.as(token, first.end(End.ABANDONED)));
    }

    @Test
    void aJobWhoseRewriteHasFinishedHasSucceededEvenWithoutItsReport() {
        long token = cluster.token("ci", Role.VOLUMES, "", Quota.NONE);
        cluster.accepted(
                ApiCluster.as(
                        token,
                        new Command.StartOperation(
                                first.id,
                                1,
                                OperationRow.RESTORE,
                                "db",
                                first.id,
                                false,
                                Optional.of(new OperationRow.Details("", Map.of(), false)))));
        cluster.accepted(first.startRestore(PREVIOUS, RewriteProgress.Undo.SNAPSHOT));
        cluster.snapshot(db, PREVIOUS);
        cluster.accepted(first.write());
        cluster.now += OperationRow.TIMEOUT.toMillis();
        Supplier<OperationRow> job =
                () ->
                        ((Answer.Operations)
                                        cluster.catalog.ask(
                                                new Query.ListOperations(Optional.of(first.id))))
                                .operations()
                                .getFirst();
        assertTrue(job.get().interrupted(cluster.now));

        cluster.accepted(first.end(End.FINISHED));
        assertEquals(OperationRow.State.SUCCEEDED, job.get().state());
    }

    @Test
    void aRepeatedJobMayCreateItsVolumeAgainButNeverTakesAnother() {
        long token = cluster.token("ci", Role.VOLUMES, "", Quota.NONE);
        for (boolean creates : List.of(true, false)) {
            UUID job = UUID.randomUUID();
            cluster.accepted(
                    ApiCluster.as(
                            token,
                            new Command.StartOperation(
                                    job,
                                    1,
                                    "job",
                                    "db",
                                    UUID.randomUUID(),
                                    creates,
                                    Optional.empty())));
            cluster.now += OperationRow.TIMEOUT.toMillis() + 1;
            cluster.accepted(new Command.DeleteVolume("db", true));
            cluster.accepted(
                    ApiCluster.as(
                            token,
                            new Command.StartOperation(
                                    job,
                                    1,
                                    "job",
                                    "db",
                                    UUID.randomUUID(),
                                    creates,
                                    Optional.empty())));
            cluster.make("db");

            Answer end =
                    cluster.catalog.submit(
                            new Command.UpdateOperation(
                                    new OperationAttempt(job, 2),
                                    OperationRow.State.RUNNING,
                                    0,
                                    "",
                                    Optional.empty()));

            assertEquals(creates, end instanceof Answer.Done, end::toString);
            cluster.now += OperationRow.TIMEOUT.toMillis() + 1;
        }
    }

    private Command checkpoint(long version) {
        return new Command.UpdateRewrite(
                db,
                first.id,
                new RewriteProgress(
                        version,
                        RewriteProgress.Phase.WRITING,
                        RewriteProgress.Undo.SNAPSHOT,
                        List.of(1L),
                        List.of(1L),
                        "",
                        Optional.of(new RewriteProgress.Checkpoint(1, 5))),
                List.of());
    }

    @Test
    void aRestoreFromAnotherStoreStartsAgain() {
        halfway(BACKUP);
        cluster.accepted(checkpoint(9));
        cluster.accepted(
                second.start(
                        new RewriteSource(
                                BACKUP.kind(),
                                BACKUP.name(),
                                BACKUP.version(),
                                0,
                                "/other",
                                "",
                                false),
                        true));
        assertEquals(0, rewrite().completeExtents(5));
    }

    @Test
    void aCheckpointCountsOnlyWhileItsExtentsCannotHaveChanged() {
        halfway(BACKUP);
        cluster.accepted(checkpoint(9));
        cluster.accepted(second.start(BACKUP, true));
        assertEquals(1, rewrite().completeExtents(5));
        assertEquals(0, rewrite().completeExtents(6), "writes were lost");
        assertEquals(0, rewrite().replacing().completeExtents(5));
        assertEquals(0, rewrite().asImported().completeExtents(5));
        cluster.accepted(second.write()); // as a command of an earlier release does
        assertEquals(0, rewrite().completeExtents(5));
    }
}
