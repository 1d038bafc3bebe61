package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.health.Health;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Reservation;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.SourceStatus.State;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the rows, the reservation and the health of a volume with an external source. */
class SourcesTest {

    private static final SourceRow.Claim CLAIM =
            new SourceRow.Claim(PairCluster.RUNNER, new UUID(1, 1));
    private static final long WORK = PairStorage.WORK;

    private final PairCluster cluster = new PairCluster(true);

    private SourceStatus status() {
        return SourceRule.list(cluster.tables, new Query.ListSources(Optional.of(cluster.db)))
                .sources()
                .getFirst();
    }

    private VolumeCondition condition() {
        cluster.report();
        return new Health(cluster.tables, cluster.group().view(), Set.of())
                .of(cluster.volume(cluster.db));
    }

    private void report(boolean connected, String failure, long copied) {
        cluster.accepted(new Command.ClaimSource(cluster.db, status().row().version(), CLAIM));
        cluster.accepted(
                new Command.ReportSource(
                        cluster.db,
                        CLAIM,
                        new SourceProgress(
                                connected, failure, 0, List.of(copied), copied, List.of())));
    }

    private Answer.Rejected refusal(Command command) {
        return assertInstanceOf(Answer.Rejected.class, cluster.submit(command));
    }

    private static Command by(long token, Command command) {
        return new Command.OnBehalf(token, Optional.empty(), Optional.empty(), command);
    }

    private List<Long> reserved() {
        return RewriteRule.reservations(cluster.tables).values().stream()
                .map(Reservation::remainingBytes)
                .toList();
    }

    @Test
    void theVolumeIsReadableOnlyWhileARunnerServesItsSource() {
        assertEquals(State.WAITING, status().state());
        assertEquals(Verdict.NO, condition().readable());

        report(true, "", WORK / 4);
        assertEquals(Verdict.YES, condition().readable());
        assertEquals(
                "instant restore of backup db@monday, 25% copied",
                condition().fault(VolumeFault.Kind.SOURCE).orElseThrow().subject());
        assertEquals(Optional.of(25), condition().copiedPercent());
        assertEquals(Optional.empty(), condition().tolerance());

        report(false, "/store is not mounted", WORK / 4);
        assertEquals(State.FAILING, status().state());
        assertFalse(
                condition().outage().orElseThrow().cause().contains("/store"),
                "a tenant sees a path");

        report(true, "", WORK / 4);
        cluster.accepted(new Command.RemoveRunner(PairCluster.RUNNER, true));
        assertEquals(Verdict.NO, condition().readable());
    }

    @Test
    void theSpaceIsReservedUntilTheCopyHasPassedItOrTheVolumeIsDeleted() {
        cluster.keepDeletedVolumes(PairCluster.HOURLY);
        assertEquals(List.of(WORK, WORK), reserved());
        report(true, "", WORK / 4);
        assertEquals(List.of(3 * WORK / 4, 3 * WORK / 4), reserved());

        cluster.accepted(new Command.DeleteVolume("db", false));
        assertEquals(List.of(), reserved());
        cluster.accepted(new Command.PurgeVolume(cluster.db, 0, ""));
        assertEquals(State.ENDED, status().state());
    }

    @Test
    void theCopyOfADeletedVolumePausesUntilAnUndeleteFindsRoom() {
        cluster.keepDeletedVolumes(PairCluster.HOURLY);
        Query.ListSources all = new Query.ListSources(Optional.empty());
        Command undelete = new Command.UndeleteVolume(cluster.db, "");
        cluster.accepted(new Command.DeleteVolume("db", false));
        assertEquals(List.of(), SourceRule.list(cluster.tables, all).sources());
        assertEquals(Optional.empty(), condition().fault(VolumeFault.Kind.NO_SOURCE));

        cluster.storage.leaveFree(PairStorage.CAPACITY / 10 + WORK / 2);
        cluster.report();
        assertEquals(ErrorCode.NO_SPACE, refusal(undelete).code());

        cluster.storage.leaveFree(PairStorage.CAPACITY / 10 + 2 * WORK);
        cluster.report();
        cluster.accepted(undelete);
        assertEquals(List.of(status()), SourceRule.list(cluster.tables, all).sources());
        assertEquals(List.of(WORK, WORK), reserved());
    }

    /**
     * Copies the source while the mirror on server 2 is out of sync. Returns the report of that.
     */
    private Command copyWithOneMirror() {
        cluster.accepted(new Command.AcquireLease(cluster.db, cluster.process(1), true));
        long epoch = cluster.volume(cluster.db).lease().epoch();
        ExtentRow extent = cluster.extent(cluster.db);
        List<MirrorId> kept = List.of(cluster.mirrorOn(cluster.db, 1).orElseThrow());
        cluster.accepted(
                new Command.ChangeMembers(
                        List.of(
                                new Command.Activate(
                                        extent.id(), epoch, extent.setVersion(), kept, 1, false))));
        assertEquals(kept, cluster.extent(cluster.db).inSync());
        while (cluster.storage.inherited(cluster.db) > 0) {
            cluster.storage.flatten(cluster.db);
        }
        return new Command.OriginCopied(cluster.db, epoch);
    }

    private void expire(int server) {
        cluster.accepted(
                new Command.ExpireServer(Cluster.server(server), cluster.process(server).nonce()));
    }

    @Test
    void theCopyEndsWithoutAMirrorOnADeadServer() {
        Command copied = copyWithOneMirror();
        expire(2);

        cluster.accepted(copied);

        assertEquals(State.ENDED, status().state());
    }

    @Test
    void theCopyDoesNotEndBelowTheMinimumNumberOfCopies() {
        Command copied = copyWithOneMirror();
        VolumeRow volume = cluster.volume(cluster.db);
        cluster.tables.put(
                Schema.VOLUMES, cluster.db, volume.withPolicy(volume.policy().withMinCopies(2)));
        assertEquals(ErrorCode.CONFLICT, refusal(copied).code());

        cluster.tables.put(Schema.VOLUMES, cluster.db, volume);
        expire(1);
        assertEquals(ErrorCode.CONFLICT, refusal(copied).code(), "the only member is offline");
    }

    @Test
    void theCopyWaitsForAllMirrorsUntilAnUpgradeIsFinalized() {
        Command copied = copyWithOneMirror();
        Cluster.undoFinalization(cluster.tables);

        assertEquals(ErrorCode.CONFLICT, refusal(copied).code());
    }

    @Test
    void aPromotionThatCountsOnTheSourceIsStaleOnceTheCopyHasEnded() {
        List<Event> end = cluster.planAll(List.of(copyWithOneMirror()));
        expire(1);
        ExtentRow extent = cluster.extent(cluster.db);
        Command override =
                new Command.OverrideInSync(
                        extent.id(),
                        extent.setVersion(),
                        cluster.mirrorOn(cluster.db, 2).orElseThrow(),
                        "op",
                        "lost",
                        1,
                        Command.OverrideInSync.Loss.FLUSHED_WRITES);
        List<Event> promotion = cluster.planAll(List.of(override));

        assertTrue(cluster.apply(end.getFirst()).isPresent());

        assertEquals(Optional.empty(), cluster.apply(promotion.getFirst()));
    }

    @Test
    void theReservationOfCompressedDataShrinksInProportion() {
        SourceRow row =
                new SourceRow(
                        cluster.db,
                        new UUID(1, 1),
                        RewriteAttempt.BACKUP,
                        List.of(4000L),
                        List.of(1000L),
                        Optional.empty(),
                        new SourceProgress(true, "", 0, List.of(1000L), 0, List.of()),
                        0);

        assertEquals(new Reservation(1000, 750), row.reservation(0));
        assertEquals(25, row.percent());
    }

    @Test
    void theLeaseOfTheCopyDoesNotPreventADeletionButAClientDoes() {
        cluster.report();
        cluster.accepted(new Command.AcquireLease(cluster.db, cluster.process(1), true));
        Command delete = new Command.DeleteVolume("db", false);
        for (List<AttachedClient> clients :
                List.<List<AttachedClient>>of(
                        List.of(
                                new AttachedClient(
                                        cluster.db, Cluster.server(1), "nbd", "host", false)),
                        List.of())) {
            LeaderView observed = cluster.group().observed();
            Map<ServerId, ServerReport> reports = new HashMap<>(observed.reports());
            reports.replaceAll((_, report) -> report.withLoad(report.load().withClients(clients)));
            assertEquals(
                    clients.isEmpty(),
                    Planner.plan(
                                    cluster.tables,
                                    LeaderView.of(reports, Set.of(), observed.levels(), 0),
                                    delete)
                            instanceof Plan.Proposed);
        }
    }

    @Test
    void aSourceThatDoesNotFitOrHasNoRunnerCreatesNoVolume() {
        Command another = PairCluster.instantRestore(new UUID(2, 2), "another");
        cluster.storage.leaveFree(PairStorage.CAPACITY / 10 + WORK + PairCluster.MIB);
        cluster.report();
        assertEquals(ErrorCode.NO_SPACE, refusal(another).code());

        cluster.accepted(new Command.RemoveRunner(PairCluster.RUNNER, true));
        assertTrue(refusal(another).message().contains("ashlar runner"));
        assertEquals(Optional.empty(), cluster.tables.names().get("another"));
    }

    @Test
    void whatNeedsAllDataIsRefusedWithTheReason() {
        for (Command command :
                List.of(
                        new Command.PlanSnapshots(
                                new UUID(2, 2),
                                List.of(new Command.WantedSnapshot("db", "early")),
                                cluster.millis,
                                false),
                        LongOperation.startRewrite(
                                cluster.volume(cluster.db),
                                new UUID(2, 3),
                                RewriteAttempt.BACKUP,
                                true),
                        PairReplication.create(false),
                        new Command.RemoveSource(cluster.db))) {
            assertTrue(
                    refusal(command).message().contains("still copying its data"),
                    command::toString);
        }
    }

    @Test
    void aRunnerThatHasLostItsClaimChangesNothing() {
        long version = status().row().version();
        report(true, "", 0);
        SourceRow.Claim late = new SourceRow.Claim(PairCluster.RUNNER, new UUID(1, 2));

        assertEquals(
                ErrorCode.CONFLICT,
                refusal(new Command.ClaimSource(cluster.db, version, late)).code());
        assertEquals(
                ErrorCode.CONFLICT,
                refusal(
                                new Command.ReportSource(
                                        cluster.db, late, SourceProgress.initial(List.of())))
                        .code());
    }

    @Test
    void onlyAnAdministratorMakesTheClusterConnectToAnAddress() {
        cluster.accepted(ApiCluster.newToken("tenant", Role.VOLUMES, "t-", Quota.NONE));
        long tenant = cluster.tables.tokens().rows().getLast().id();
        RewriteSource export =
                new RewriteSource(
                        RewriteSource.Kind.IMPORT, "nbd://host/", "", 4096, "", "", false);
        Command start =
                new Command.CreateFromSource(
                        new Command.CreateVolume(
                                new UUID(2, 2), "t-vm", 4096, 0, PairCluster.TWO_MIRRORS),
                        new UUID(2, 2),
                        export,
                        List.of(4096L),
                        List.of(4096L),
                        SourceProgress.initial(List.of()));

        assertEquals(ErrorCode.DENIED, refusal(by(tenant, start)).code());
        assertEquals(
                ErrorCode.DENIED,
                refusal(by(tenant, new Command.ChangeSource(cluster.db, export))).code());
        cluster.accepted(by(tenant, PairCluster.instantRestore(new UUID(2, 3), "t-db")));
        cluster.accepted(by(cluster.token, start));
    }

    @Test
    void anExportOfTheTablesHasTheSource() {
        report(true, "", WORK / 2);
        MemoryTables imported = new MemoryTables();
        TableCopy.read(cluster.tables, row -> TableCopy.put(imported, row));
        TableCopy.complete(imported);

        assertEquals(Optional.of(status().row()), SourceRule.of(imported, cluster.db));
    }
}
