package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.assertRefused;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.enterMaintenance;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.periodic.MaintenanceExpiry;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MaintenanceRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests maintenance mode, on a volume with mirrors on servers 1 to 3 of four. */
class MaintenanceTest extends CatalogFixture {

    private static final Answer DONE = new Answer.Done();
    private static final Duration HOUR = Duration.ofHours(1);
    private static final long GRACE = ClusterSettings.DEFAULT.repairAfter().toNanos();

    private final Repairs repairs = new Repairs();
    private final VolumeId volume;
    private final ExtentId extent;

    MaintenanceTest() {
        now = 1_000_000;
        startServers(3);
        VolumeView db = addVolume("db", GIB, 3);
        volume = db.volume().id();
        extent = db.extents().getFirst().id();
        accepted(register(4, 1));
        heartbeat(4, ABLE);
    }

    private Answer enter(int n, Check check) {
        return catalog.submit(enterMaintenance(n, check));
    }

    private Answer enter(int n) {
        return enter(n, Check.SPARE_COPY);
    }

    private Answer exit(int n) {
        return catalog.submit(new Command.ExitMaintenance(server(n)));
    }

    private Answer acquire(int n) {
        return catalog.submit(acquireLease(volume, n));
    }

    private Answer.MaintenanceStatus status(int n) {
        return (Answer.MaintenanceStatus) catalog.ask(new Query.ShowMaintenance(server(n)));
    }

    @Test
    void aMirrorThatIsKeptOutForSlownessMustRejoinBeforeTheServerStops() {
        accepted(new Command.SetDeviceSlow(device(3), true, ""));
        acquire(2);
        ExtentRow row = tables.extents().require(extent);
        MirrorId slow = row.mirrors().getLast();
        accepted(
                new Command.ChangeMembers(
                        List.of(new Command.RemoveMember(extent, 1, row.setVersion(), slow))));
        assertEquals(List.of(), status(3).resyncing(), "an exit does not wait for it");

        assertEquals(DONE, enter(1));
        assertTrue(status(1).risk().contains("its mirror on server-3 is not in sync"));

        accepted(
                new Command.ChangeMembers(
                        List.of(new Command.AddMember(extent, 1, row.setVersion() + 1, slow))));
        assertEquals("", status(1).risk());
    }

    private Plan plan(TablesView tables, Command command) {
        return Planner.plan(tables, Cluster.group(Map.of(), Map.of(), now).view(), command);
    }

    private Event planEnter(TablesView tables, int n) {
        return eventOf(plan(tables, enterMaintenance(n, Check.SPARE_COPY)));
    }

    @Test
    void refusesASecondServerOfTheSameVolumeButNotAnUnrelatedOne() {
        assertEquals(DONE, enter(1));
        assertRefused(
                ErrorCode.CONFLICT,
                "volume 'db' would keep 1 of 3 copies and needs 2 (server-1 is in maintenance mode)",
                enter(2));
        assertRefused(ErrorCode.CONFLICT, "--force", enter(2, Check.ALLOW_NO_SPARE));
        assertEquals(Optional.empty(), serverRow(2).maintenance());
        assertEquals(DONE, enter(4));
        assertEquals(DONE, enter(2, Check.NONE));
    }

    @Test
    void countsServersThatAreDownFailedDevicesAndMirrorsOutOfSync() {
        expire(3);
        assertRefused(ErrorCode.CONFLICT, "(server-3 is down)", enter(1));
        revive(3);
        catalog.submit(new Command.ReportDevice(server(3), device(3), true));
        assertRefused(ErrorCode.CONFLICT, "(its device on server-3 has failed)", enter(1));
        assertEquals(List.of("db"), status(3).failed());
        catalog.submit(new Command.ReportDevice(server(3), device(3), false));
        acquire(2);
        removeMember(mirrorOnServer(extent, 3));
        assertRefused(ErrorCode.CONFLICT, "(its mirror on server-3 is not in sync)", enter(1));
        assertEquals(List.of("db"), status(3).resyncing());
        addMember(mirrorOnServer(extent, 3));
        assertEquals(List.of(), status(3).resyncing());
        assertEquals(DONE, enter(1));
    }

    @Test
    void ofTwoConcurrentCommandsOnlyTheFirstIsApplied() {
        Tables tables = imported();
        Event first = planEnter(tables, 1);
        Event second = planEnter(tables, 2);
        assertInstanceOf(Outcome.Applied.class, Applier.apply(tables, first));
        assertInstanceOf(Outcome.Stale.class, Applier.apply(tables, second));
        assertEquals(List.of(server(1)), MaintenanceRule.inMaintenance(tables));
    }

    @Test
    void volumesOfOneOrTwoMirrorsNeedConsentWhichDoesNotCoverASecondServer() {
        catalog.submit(new Command.DeleteVolume("db", false));
        drainServer(3);
        drainServer(4);
        catalog.submit(createVolume("two", GIB, 2));
        drainServer(2);
        catalog.submit(createVolume("one", GIB, 1));
        assertRefused(
                ErrorCode.CONFLICT,
                "volume 'one' would keep 0 of 1 copies and needs 2; volume 'two' would keep 1 of 2",
                enter(1));
        assertRefused(ErrorCode.CONFLICT, "--allow-no-spare", enter(1));
        assertEquals(DONE, enter(1, Check.ALLOW_NO_SPARE));
        assertRefused(
                ErrorCode.CONFLICT,
                "volume 'two' would keep 0 of 2 copies and needs 1",
                enter(2, Check.ALLOW_NO_SPARE));
    }

    @Test
    void aRepeatedCommandSucceedsAndTheStatusTellsWhetherItIsStillSafe() {
        assertEquals(DONE, enter(1));
        assertEquals("", status(1).risk());
        expire(3);
        now += 5;
        assertEquals(DONE, enter(1));
        assertEquals(
                Optional.of(
                        new MaintenanceWindow(
                                now - 5, now + HOUR.toMillis(), Check.SPARE_COPY, false)),
                serverRow(1).maintenance());
        assertTrue(status(1).risk().contains("server-3 is down"));
        assertEquals(DONE, exit(1));
        assertEquals(DONE, exit(1));
        assertEquals(Optional.empty(), serverRow(1).maintenance());
    }

    @Test
    void refusesBadInput() {
        assertRefused(ErrorCode.NOT_FOUND, "server-9", enter(9));
        assertRefused(ErrorCode.NOT_FOUND, "server-9", exit(9));
        for (Duration duration : List.of(Duration.ZERO, Duration.ofDays(8))) {
            refused(
                    ErrorCode.INVALID,
                    "7 days",
                    new Command.EnterMaintenance(server(1), duration, Check.NONE));
        }
        now = 0;
        assertRefused(ErrorCode.UNAVAILABLE, "try again", enter(1));
    }

    @Test
    void survivesARestartEvenOnePlannedEarlier() {
        Tables tables = imported();
        Event restart = eventOf(plan(tables, register(1, 2)));
        Applier.apply(tables, planEnter(tables, 1));
        assertInstanceOf(Outcome.Applied.class, Applier.apply(tables, restart));
        assertEquals(List.of(server(1)), MaintenanceRule.inMaintenance(tables));
    }

    @Test
    void placesNoMirrorThere() {
        enter(4);
        assertEquals(
                Set.of(server(1), server(2), server(3)),
                addVolume("early", GIB, 4).servers().keySet());
        Command complete = createVolume("wide", GIB, 0, new VolumePolicy(4, 4));
        refused(ErrorCode.UNPLACEABLE, "server-4", complete);
        exit(4);
        assertInstanceOf(Answer.Volume.class, catalog.submit(complete));
    }

    @Test
    void handsLeasesOverAndTakesOneOnlyIfNoOtherServerCan() {
        acquire(1);
        enter(1);
        assertEquals(List.of("db"), status(1).leases());
        assertEquals(
                List.of(volume),
                new Handovers()
                        .of(tables, LeaderView.NOTHING, server(1), 0).stream()
                                .map(Answer.Handover::volume)
                                .toList());
        catalog.submit(releaseLease(volume, 1, 1));
        assertEquals(List.of(), status(1).leases());
        assertRefused(ErrorCode.LOCKED, "maintenance", acquire(1));

        acquire(2);
        assertRefused(
                ErrorCode.CONFLICT,
                "maintenance",
                catalog.ask(new Query.WantHandover("db", Optional.of(server(1)))));
        expire(2);
        expire(3);
        assertInstanceOf(Answer.LeaseGranted.class, acquire(1));
    }

    @Test
    void anotherServerTakesOverAVolumeThatNeedsAResync() {
        acquire(2);
        enter(1);
        removeMember(mirrorOnServer(extent, 3));
        catalog.submit(releaseLease(volume, 2, 1));
        assertEquals(1, neglected(2).size());
    }

    @Test
    void takesTheLeaseToResyncOthersFromTheLastCopy() {
        acquire(2);
        enter(1);
        removeMember(mirrorOnServer(extent, 3));
        expire(2);
        assertEquals(1, neglected(1).size());
        assertInstanceOf(Answer.LeaseGranted.class, acquire(1));
    }

    @Test
    void delaysRepairUntilItExpiresAndThenWarns() {
        enter(1);
        catalog.submit(new Command.ReportDevice(server(1), device(1), true));
        expire(1);
        assertEquals(List.of(), repairs.due(tables, LeaderView.NOTHING, 0));
        assertEquals(List.of(), repairs.due(tables, LeaderView.NOTHING, 5 * GRACE));

        now += HOUR.toMillis();
        assertEquals(List.of(), MaintenanceExpiry.due(tables, now - 1));
        MaintenanceExpiry.due(tables, now).forEach(catalog::submit);
        assertEquals(List.of(), MaintenanceExpiry.due(tables, now));
        assertEquals(
                List.of(ProblemKind.MAINTENANCE_EXPIRED.id()),
                Reader.problems(tables, LeaderView.NOTHING).stream().map(Problem::kind).toList());
        assertEquals(List.of(), repairs.due(tables, LeaderView.NOTHING, 6 * GRACE));
        assertEquals(1, repairs.due(tables, LeaderView.NOTHING, 7 * GRACE).size());

        exit(1);
        assertEquals(List.of(), Reader.problems(tables, LeaderView.NOTHING));
        assertEquals(
                List.of(
                        NewsKind.MAINTENANCE_ENTERED,
                        NewsKind.MAINTENANCE_EXPIRED,
                        NewsKind.MAINTENANCE_EXITED),
                eventKinds("MAINTENANCE.*"));
    }

    @Test
    void aLateExpiryDoesNotEndARenewedWindow() {
        enter(1);
        now += HOUR.toMillis();
        Command expiry = MaintenanceExpiry.due(tables, now).getFirst();
        enter(1);
        done(expiry);
        assertTrue(serverRow(1).inMaintenance());
    }

    @Test
    void keepsAVolumeAtItsMinimumOfCopies() {
        catalog.submit(createVolume("strict", GIB, new VolumePolicy(4, 1).withMinCopies(4)));
        assertRefused(
                ErrorCode.CONFLICT,
                "volume 'strict' would keep 3 of 4 copies and needs 4 for its --min-copies",
                enter(4, Check.ALLOW_NO_SPARE));
    }

    @Test
    void tellsVolumesThatLackOnlyMirrorsInMaintenanceFromOthers() {
        VolumeRow db = row(volume);
        enter(1);
        expire(1);
        assertTrue(MaintenanceRule.lacksOnlyMirrorsInMaintenance(tables, db));
        expire(2);
        assertFalse(MaintenanceRule.lacksOnlyMirrorsInMaintenance(tables, db));
    }
}
