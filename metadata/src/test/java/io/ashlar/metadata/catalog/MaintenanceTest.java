package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.assertRefused;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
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
import io.ashlar.metadata.catalog.periodic.MaintenanceExpiry;
import io.ashlar.metadata.catalog.rules.MaintenanceRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests maintenance mode, on a volume with mirrors on servers 1 to 3 of four. */
class MaintenanceTest {

    private static final Answer DONE = new Answer.Done();
    private static final Duration HOUR = Duration.ofHours(1);
    private static final long GRACE = ClusterSettings.DEFAULT.repairAfter().toNanos();

    private long millis = 1_000_000;
    private final Catalog catalog = new Catalog(Cluster.ID, Duration.ofSeconds(2), () -> millis);
    private final Repairs repairs = new Repairs();
    private final VolumeId volume;
    private final ExtentId extent;

    MaintenanceTest() {
        IntStream.rangeClosed(1, 3).forEach(n -> start(n, 1));
        VolumeView db = view(catalog.submit(createVolume("db", GIB, 3)));
        volume = db.volume().id();
        extent = db.extents().getFirst().id();
        start(4, 1);
    }

    private void start(int n, long nonce) {
        catalog.submit(register(n, nonce));
        catalog.ask(new Query.Heartbeat(server(n), nonce, ABLE));
    }

    private Answer enter(int n, Check check) {
        return catalog.submit(new Command.EnterMaintenance(server(n), HOUR, check));
    }

    private Answer enter(int n) {
        return enter(n, Check.SPARE_COPY);
    }

    private Answer exit(int n) {
        return catalog.submit(new Command.ExitMaintenance(server(n)));
    }

    private Answer acquire(int n) {
        return catalog.submit(new Command.AcquireLease(volume, holder(n, 1), false));
    }

    private ServerRow row(int n) {
        return catalog.tables().servers().get(server(n)).orElseThrow();
    }

    private Answer.MaintenanceStatus status(int n) {
        return (Answer.MaintenanceStatus) catalog.ask(new Query.ShowMaintenance(server(n)));
    }

    private ExtentRow extent() {
        return catalog.tables().extents().get(extent).orElseThrow();
    }

    private MirrorId mirrorOn(int n) {
        return extent().mirrors().stream()
                .filter(m ->
                        catalog.tables()
                                .locations()
                                .get(m)
                                .orElseThrow()
                                .server()
                                .equals(server(n)))
                .findFirst()
                .orElseThrow();
    }

    private void change(Command.MemberChange change) {
        Answer.MembersChanged answer =
                (Answer.MembersChanged) catalog.submit(new Command.ChangeMembers(List.of(change)));
        assertTrue(answer.results().getFirst().applied());
    }

    private Plan plan(TablesView tables, int level, Command command) {
        Observed observed =
                new Observed(Map.of(), Set.of(), Map.of("m1@h:1", level), Map.of(), millis);
        return Planner.plan(
                tables, new GroupState(List.of("m1@h:1"), "", 0, Duration.ZERO, observed), command);
    }

    private Event planEnter(TablesView tables, int n) {
        return ((Plan.Proposed)
                        plan(
                                tables,
                                Event.LEVEL,
                                new Command.EnterMaintenance(server(n), HOUR, Check.SPARE_COPY)))
                .event();
    }

    private MemoryTables copyOfTables() {
        MemoryTables copy = new MemoryTables();
        TableCopy.read(catalog.tables(), row -> TableCopy.put(copy, row));
        TableCopy.complete(copy);
        return copy;
    }

    @Test
    void refusesASecondServerOfTheSameVolumeButNotAnUnrelatedOne() {
        assertEquals(DONE, enter(1));
        assertRefused(
                ErrorCode.CONFLICT,
                "volume 'db' would keep 1 of 3 copies and needs 2 (server-1 is in maintenance mode)",
                enter(2));
        assertRefused(ErrorCode.CONFLICT, "--force", enter(2, Check.ALLOW_NO_SPARE));
        assertEquals(Optional.empty(), row(2).maintenance());
        assertEquals(DONE, enter(4));
        assertEquals(DONE, enter(2, Check.NONE));
    }

    @Test
    void countsServersThatAreDownFailedDevicesAndMirrorsOutOfSync() {
        catalog.submit(new Command.ExpireServer(server(3), 1));
        assertRefused(ErrorCode.CONFLICT, "(server-3 is down)", enter(1));
        catalog.submit(new Command.ReturnServer(server(3), 1));
        catalog.submit(new Command.ReportDevice(server(3), device(3), true));
        assertRefused(ErrorCode.CONFLICT, "(its device on server-3 has failed)", enter(1));
        assertEquals(List.of("db"), status(3).failed());
        catalog.submit(new Command.ReportDevice(server(3), device(3), false));
        acquire(2);
        change(new Command.RemoveMember(extent, 1, extent().setVersion(), mirrorOn(3)));
        assertRefused(ErrorCode.CONFLICT, "(its mirror on server-3 is not in sync)", enter(1));
        assertEquals(List.of("db"), status(3).resyncing());
        change(new Command.AddMember(extent, 1, extent().setVersion(), mirrorOn(3)));
        assertEquals(List.of(), status(3).resyncing());
        assertEquals(DONE, enter(1));
    }

    @Test
    void ofTwoConcurrentCommandsOnlyTheFirstIsApplied() {
        MemoryTables tables = copyOfTables();
        Event first = planEnter(tables, 1);
        Event second = planEnter(tables, 2);
        assertInstanceOf(Outcome.Applied.class, Applier.apply(tables, first));
        assertInstanceOf(Outcome.Stale.class, Applier.apply(tables, second));
        assertEquals(List.of(server(1)), MaintenanceRule.inMaintenance(tables));
    }

    @Test
    void volumesOfOneOrTwoMirrorsNeedConsentWhichDoesNotCoverASecondServer() {
        catalog.submit(new Command.DeleteVolume("db", false));
        catalog.submit(new Command.DrainServer(server(3), true));
        catalog.submit(new Command.DrainServer(server(4), true));
        catalog.submit(createVolume("two", GIB, 2));
        catalog.submit(new Command.DrainServer(server(2), true));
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
        catalog.submit(new Command.ExpireServer(server(3), 1));
        millis += 5;
        assertEquals(DONE, enter(1));
        assertEquals(
                Optional.of(
                        new MaintenanceWindow(
                                millis - 5, millis + HOUR.toMillis(), Check.SPARE_COPY, false)),
                row(1).maintenance());
        assertTrue(status(1).risk().contains("server-3 is down"));
        assertEquals(DONE, exit(1));
        assertEquals(DONE, exit(1));
        assertEquals(Optional.empty(), row(1).maintenance());
    }

    @Test
    void refusesBadInputAndEarlierMetadataPeers() {
        assertRefused(ErrorCode.NOT_FOUND, "server-9", enter(9));
        assertRefused(ErrorCode.NOT_FOUND, "server-9", exit(9));
        for (Duration duration : List.of(Duration.ZERO, Duration.ofDays(8))) {
            assertRefused(
                    ErrorCode.INVALID,
                    "7 days",
                    catalog.submit(new Command.EnterMaintenance(server(1), duration, Check.NONE)));
        }
        Plan plan =
                plan(copyOfTables(), 6, new Command.EnterMaintenance(server(1), HOUR, Check.NONE));
        assertRefused(ErrorCode.WRONG_VERSION, "m1@h:1", ((Plan.Answered) plan).answer());
        millis = 0;
        assertRefused(ErrorCode.UNAVAILABLE, "try again", enter(1));
    }

    @Test
    void survivesARestartEvenOnePlannedEarlier() {
        MemoryTables tables = copyOfTables();
        Event restart = ((Plan.Proposed) plan(tables, Event.LEVEL, register(1, 2))).event();
        Applier.apply(tables, planEnter(tables, 1));
        assertInstanceOf(Outcome.Applied.class, Applier.apply(tables, restart));
        assertEquals(List.of(server(1)), MaintenanceRule.inMaintenance(tables));
    }

    @Test
    void placesNoMirrorThere() {
        enter(4);
        assertRefused(
                ErrorCode.UNPLACEABLE, "server-4", catalog.submit(createVolume("wide", GIB, 4)));
        exit(4);
        assertInstanceOf(Answer.Volume.class, catalog.submit(createVolume("wide", GIB, 4)));
    }

    @Test
    void handsLeasesOverAndTakesOneOnlyIfNoOtherServerCan() {
        acquire(1);
        enter(1);
        assertEquals(List.of("db"), status(1).leases());
        assertEquals(
                List.of(volume),
                new Handovers()
                        .of(catalog.tables(), Observed.NOTHING, server(1), 0).stream()
                                .map(Answer.Handover::volume)
                                .toList());
        catalog.submit(new Command.ReleaseLease(volume, holder(1, 1), 1));
        assertEquals(List.of(), status(1).leases());
        assertRefused(ErrorCode.LOCKED, "maintenance", acquire(1));

        acquire(2);
        assertRefused(
                ErrorCode.CONFLICT,
                "maintenance",
                catalog.ask(new Query.WantHandover("db", Optional.of(server(1)))));
        catalog.submit(new Command.ExpireServer(server(2), 1));
        catalog.submit(new Command.ExpireServer(server(3), 1));
        assertInstanceOf(Answer.LeaseGranted.class, acquire(1));
    }

    @Test
    void anotherServerTakesOverAVolumeThatNeedsAResync() {
        acquire(2);
        enter(1);
        change(new Command.RemoveMember(extent, 1, extent().setVersion(), mirrorOn(3)));
        catalog.submit(new Command.ReleaseLease(volume, holder(2, 1), 1));
        assertEquals(
                1,
                ((Answer.Volumes) catalog.ask(new Query.ListNeglected(server(2))))
                        .volumes()
                        .size());
    }

    @Test
    void takesTheLeaseToResyncOthersFromTheLastCopy() {
        acquire(2);
        enter(1);
        change(new Command.RemoveMember(extent, 1, extent().setVersion(), mirrorOn(3)));
        catalog.submit(new Command.ExpireServer(server(2), 1));
        assertEquals(
                1,
                ((Answer.Volumes) catalog.ask(new Query.ListNeglected(server(1))))
                        .volumes()
                        .size());
        assertInstanceOf(Answer.LeaseGranted.class, acquire(1));
    }

    @Test
    void delaysRepairUntilItExpiresAndThenWarns() {
        enter(1);
        catalog.submit(new Command.ReportDevice(server(1), device(1), true));
        catalog.submit(new Command.ExpireServer(server(1), 1));
        assertEquals(List.of(), repairs.due(catalog.tables(), 0));
        assertEquals(List.of(), repairs.due(catalog.tables(), 5 * GRACE));

        millis += HOUR.toMillis();
        assertEquals(List.of(), MaintenanceExpiry.due(catalog.tables(), millis - 1));
        MaintenanceExpiry.due(catalog.tables(), millis).forEach(catalog::submit);
        assertEquals(List.of(), MaintenanceExpiry.due(catalog.tables(), millis));
        assertEquals(
                List.of(Problem.MAINTENANCE_EXPIRED),
                Reader.problems(catalog.tables(), Observed.NOTHING).stream()
                        .map(Problem::kind)
                        .toList());
        assertEquals(List.of(), repairs.due(catalog.tables(), 6 * GRACE));
        assertEquals(1, repairs.due(catalog.tables(), 7 * GRACE).size());

        exit(1);
        assertEquals(List.of(), Reader.problems(catalog.tables(), Observed.NOTHING));
        assertEquals(
                List.of(
                        NewsKind.MAINTENANCE_ENTERED,
                        NewsKind.MAINTENANCE_EXPIRED,
                        NewsKind.MAINTENANCE_EXITED),
                catalog.tables().news().rows().stream()
                        .map(NewsRow::kind)
                        .filter(kind -> kind.name().startsWith("MAINTENANCE"))
                        .toList());
    }

    @Test
    void aLateExpiryDoesNotEndARenewedWindow() {
        enter(1);
        millis += HOUR.toMillis();
        Command expiry = MaintenanceExpiry.due(catalog.tables(), millis).getFirst();
        enter(1);
        assertEquals(DONE, catalog.submit(expiry));
        assertTrue(row(1).inMaintenance());
    }

    @Test
    void keepsAVolumeAtItsMinimumOfCopies() {
        catalog.submit(
                new Command.CreateVolume(
                        new UUID(1, 1), "strict", GIB, 0, new VolumePolicy(4, 1).withMinCopies(4)));
        assertRefused(
                ErrorCode.CONFLICT,
                "volume 'strict' would keep 3 of 4 copies and needs 4 for its --min-copies",
                enter(4, Check.ALLOW_NO_SPARE));
    }

    @Test
    void tellsVolumesThatLackOnlyMirrorsInMaintenanceFromOthers() {
        VolumeRow db = catalog.tables().volumes().get(volume).orElseThrow();
        enter(1);
        catalog.submit(new Command.ExpireServer(server(1), 1));
        assertTrue(MaintenanceRule.lacksOnlyMirrorsInMaintenance(catalog.tables(), db));
        catalog.submit(new Command.ExpireServer(server(2), 1));
        assertFalse(MaintenanceRule.lacksOnlyMirrorsInMaintenance(catalog.tables(), db));
    }
}
