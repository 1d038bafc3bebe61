package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.advertiseNvme;
import static io.ashlar.metadata.catalog.Cluster.answerOf;
import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.enterMaintenance;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.health.HostHealth;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.KnownPaths;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.NvmePaths;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.PathCondition;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.Tables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The paths of NVMe hosts in the health model, and the rule for the last one. Servers 1 to 3 hold
 * the volume's mirrors, and server 4 has none.
 */
class HostPathsTest {

    private static final String HOST = "nqn.2014-08.org.nvmexpress:uuid:1";
    private static final Duration GRACE = KnownPaths.GRACE_PERIOD.plus(PathLedger.SEARCH_INTERVAL);

    private long millis = 1_000;
    private final Catalog catalog = new Catalog(Cluster.ID, Duration.ofSeconds(2), () -> millis);
    private final Reachability leader = new Reachability();
    private final Map<Integer, List<NvmeConnection>> connections = new HashMap<>();

    /** The servers that send heartbeats but no path reports, and those of an earlier version. */
    private final Set<Integer> silent = new HashSet<>();

    private final VolumeId db;

    HostPathsTest() {
        IntStream.rangeClosed(1, 3).forEach(this::add);
        db = view(catalog.submit(createVolume("db", GIB, 3))).volume().id();
        add(4);
        report();
        accepted(new Command.PublishVolume("db", HOST, false, true));
    }

    private void add(int n) {
        catalog.submit(Cluster.register(n, 1));
        catalog.submit(advertiseNvme(n, "10.0.0." + n));
    }

    private ServerRow row(int n) {
        return catalog.tables().servers().get(server(n)).orElseThrow();
    }

    private void report() {
        for (int n = 1; n <= 4; n++) {
            if (catalog.tables()
                    .servers()
                    .get(server(n))
                    .filter(row -> row.state() == ServerState.ALIVE)
                    .isEmpty()) {
                continue;
            }
            leader.heard(new Query.Heartbeat(server(n), row(n).nonce(), Cluster.ABLE));
            if (!silent.contains(n)) {
                leader.heard(
                        new Query.ReportPaths(
                                server(n),
                                row(n).nonce(),
                                0,
                                connections.getOrDefault(n, List.of()),
                                List.of(),
                                true));
            }
        }
        leader.poll(catalog.tables(), Duration.ofMillis(millis).toNanos());
    }

    private void pass(Duration time) {
        for (long second = 0; second < time.toSeconds(); second++) {
            millis += 1000;
            report();
        }
    }

    private HostSubsystem key() {
        return new HostSubsystem(HOST, db, Optional.empty());
    }

    /** Gives the host exactly these paths. */
    private void connect(int... servers) {
        connections.clear();
        for (int n : servers) {
            connections.put(
                    n, List.of(new NvmeConnection(key(), true, false, false, false, false)));
        }
        report();
    }

    private void stop(int n) {
        accepted(new Command.ExpireServer(server(n), row(n).nonce()));
        connections.remove(n);
        report();
    }

    private void start(int n) {
        catalog.submit(new Command.ExpireServer(server(n), row(n).nonce()));
        accepted(Cluster.register(n, row(n).nonce() + 1));
        connections.remove(n);
        report();
    }

    private void elect() {
        leader.restart();
        report();
    }

    private GroupState group() {
        return Cluster.leader(leader.reports(catalog.tables()), millis);
    }

    private Answer ask(Query query) {
        return Reader.answer(catalog.tables(), group(), query);
    }

    private Plan plan(Command command) {
        return Planner.plan(catalog.tables(), group().view(), command);
    }

    private Event event(Command command) {
        return eventOf(plan(command));
    }

    private Outcome apply(Event event) {
        return Chronicle.apply((Tables) catalog.tables(), new Stamped(event, millis));
    }

    private void accepted(Command command) {
        assertInstanceOf(Outcome.Applied.class, apply(event(command)));
    }

    private void refused(ErrorCode code, Command command, String... parts) {
        Answer answer = answerOf(plan(command));
        Answer.Rejected refusal = assertInstanceOf(Answer.Rejected.class, answer);
        assertEquals(code, refusal.code(), refusal::message);
        assertContains(refusal.message(), parts);
    }

    private static Command enter(int n) {
        return enterMaintenance(n, Check.SPARE_COPY);
    }

    private static Command drain(int n) {
        return new Command.DrainServer(server(n), true);
    }

    private List<HostPaths> hosts() {
        return ((Answer.HostPathList) ask(new Query.ListHostPaths(db))).hosts();
    }

    /** Returns the host's state, and those of its paths by server. */
    private String paths() {
        HostPaths host = hosts().getFirst();
        return host.state()
                + host.paths().stream()
                        .sorted(Comparator.comparing(PathCondition::server))
                        .map(path -> path.state().name())
                        .collect(Collectors.joining(" ", ": ", ""));
    }

    private List<Problem> problems() {
        Set<String> kinds =
                Set.of(
                        ProblemKind.HOST_PATHS.id(),
                        ProblemKind.HOST_UNAUTHENTICATED.id(),
                        ProblemKind.LAST_PATH.id());
        return ((Answer.Status) ask(new Query.ShowStatus()))
                .problems().stream().filter(problem -> kinds.contains(problem.kind())).toList();
    }

    private void assertProblem(String kind, String... parts) {
        assertEquals(List.of(kind), problems().stream().map(Problem::kind).toList());
        assertContains(problems().getFirst().message(), parts);
    }

    private Answer.ServerPaths onServer(int n) {
        return (Answer.ServerPaths) ask(new Query.ShowServerPaths(server(n)));
    }

    private String risk(int n) {
        return ((Answer.MaintenanceStatus) ask(new Query.ShowMaintenance(server(n)))).risk();
    }

    private HostHealth health() {
        return new HostHealth(catalog.tables(), group().view());
    }

    @Test
    void aHostThatIsNotConnectedIsShownWithoutAWarning() {
        pass(GRACE);
        assertEquals("DISCONNECTED: UNUSED UNUSED UNUSED", paths());
        connect(1, 2, 3);
        assertEquals("HEALTHY: LIVE LIVE LIVE", paths());
        assertEquals(3, health().connectedPaths());
        connect();
        pass(GRACE);
        assertEquals("DISCONNECTED: UNUSED UNUSED UNUSED", paths());
        assertEquals(List.of(), problems());
        accepted(enter(1));
    }

    @Test
    void aPathIsMissingOnlyAfterTheGracePeriodWhichEachReconnectStartsAgain() {
        for (int i = 0; i < 3; i++) {
            connect(1, 2, 3);
            pass(PathLedger.SEARCH_INTERVAL);
            connect(1, 2);
            pass(KnownPaths.GRACE_PERIOD.minusSeconds(1));
            assertEquals("DEGRADED: LIVE LIVE CONNECTING", paths());
            assertEquals(List.of(), problems());
        }
        pass(PathLedger.SEARCH_INTERVAL.plusSeconds(1));
        assertEquals("DEGRADED: LIVE LIVE MISSING", paths());
        assertProblem(
                ProblemKind.HOST_PATHS.id(),
                HOST + " has 2 of 3 paths to 'db'",
                "connect-all -t tcp -a 10.0.0.3 -s 4420");
        assertEquals(1, health().missingPaths());
        connect(1, 2, 3);
        assertEquals(List.of(), problems());
        assertEquals(0, health().missingPaths());
    }

    @Test
    void aPathToAServerThatIsDownIsExpectedOnlyAfterItsReturn() {
        connect(1, 2, 3);
        stop(3);
        pass(GRACE);
        assertEquals("DEGRADED: LIVE LIVE DOWN", paths());
        assertEquals(List.of(), problems());
        start(3);
        assertEquals(new Answer.ServerPaths(true, List.of(), List.of()), onServer(3));
        pass(GRACE);
        assertFalse(onServer(3).connecting());
        assertContains(onServer(3).missing().getFirst(), HOST, "server-3");
        assertEquals(new Answer.ServerPaths(false, List.of(), List.of()), onServer(2));
    }

    @Test
    void anUnlistedPathCountsUntilItsServerDrains() {
        connect(1, 2, 4);
        pass(GRACE);
        assertEquals("HEALTHY: LIVE LIVE UNUSED LIVE", paths());
        assertEquals(List.of(), problems());
        accepted(drain(4));
        pass(GRACE);
        assertEquals("DEGRADED: LIVE LIVE MISSING OBSOLETE", paths());
        assertProblem(ProblemKind.HOST_PATHS.id(), "not connected to server-3");
    }

    @Test
    void discoveryPrefersServersThatAreNotDraining() {
        VolumeView single = view(catalog.submit(createVolume("single", GIB, 1)));
        NvmePort last = NvmePaths.of(single, catalog.tables().servers().rows()).getLast();
        accepted(drain(last.slot() + 1));
        assertFalse(NvmePaths.of(single, catalog.tables().servers().rows()).contains(last));
    }

    @Test
    void aServerThatWasFrozenMustReportEverythingAgain() {
        connect(1, 2, 3);
        silent.add(3);
        stop(3);
        accepted(new Command.ReturnServer(server(3), 1));
        report();
        assertEquals("UNKNOWN: LIVE LIVE UNKNOWN", paths());
        assertInstanceOf(
                Answer.Rejected.class,
                leader.heard(new Query.ReportPaths(server(3), 1, 1, List.of(), List.of(), true)));
    }

    @Test
    void reportsThatStopOrAreIncompleteLeaveThePathsUnknown() {
        connect(1, 2, 3);
        silent.add(3);
        pass(PathLedger.REPORT_TIMEOUT);
        assertEquals("UNKNOWN: LIVE LIVE UNKNOWN", paths());
        leader.heard(new Query.ReportPaths(server(3), 1, 0, List.of(), List.of(), false));
        assertEquals("UNKNOWN: LIVE LIVE UNKNOWN", paths());
    }

    @Test
    void aNewLeaderTakesNoPathUntilItKnowsTheOthers() {
        connect(1, 2, 3);
        silent.addAll(List.of(1, 2, 3));
        elect();
        assertEquals("UNKNOWN: UNKNOWN UNKNOWN UNKNOWN", paths());
        refused(ErrorCode.UNAVAILABLE, enter(1), "does not know the NVMe paths on server-1");
        silent.remove(1);
        pass(GRACE);
        refused(ErrorCode.UNAVAILABLE, drain(1), "does not know the NVMe paths");
        assertEquals(List.of(), problems());
        silent.remove(2);
        report();
        accepted(enter(1));
    }

    @Test
    void onlyForceTakesTheLastPath() {
        connect(1);
        refused(
                ErrorCode.CONFLICT,
                enter(1),
                "last path of NVMe host " + HOST + " to 'db'",
                "nvme connect-all",
                "--force");
        refused(ErrorCode.CONFLICT, enterMaintenance(1, Check.ALLOW_NO_SPARE), HOST);
        refused(ErrorCode.CONFLICT, drain(1), "cannot be drained", HOST, "'db'");
        event(enter(2));
        event(new Command.DrainServer(server(1), true, /* force= */ true));
        accepted(enterMaintenance(1, Check.NONE));
        assertEquals("", risk(1));
    }

    @Test
    void ofTwoConcurrentEntriesOnlyOneTakesAPath() {
        connect(1, 4);
        Event first = event(enter(1));
        Event second = event(enter(4));
        assertInstanceOf(Outcome.Applied.class, apply(first));
        assertInstanceOf(Outcome.Stale.class, apply(second));
        refused(ErrorCode.CONFLICT, enter(4), HOST, "server-1 is in maintenance mode");
        refused(ErrorCode.CONFLICT, drain(4), HOST, "server-1 is in maintenance mode");
    }

    @Test
    void twoConcurrentDrainsThatTakeAllPathsCauseAWarning() {
        connect(1, 4);
        List.of(event(drain(1)), event(drain(4))).forEach(this::apply);
        pass(GRACE);
        assertEquals(
                List.of("server-1", "server-4"),
                problems().stream()
                        .filter(problem -> problem.kind().equals(ProblemKind.LAST_PATH.id()))
                        .map(Problem::subject)
                        .toList());
        connect(1, 2, 3, 4);
        assertEquals(List.of(), problems());
    }

    @Test
    void aServerThatHasLeftMaintenanceCountsOnceTheHostHasReconnected() {
        connect(1, 2);
        accepted(enter(1));
        stop(1);
        start(1);
        accepted(new Command.ExitMaintenance(server(1)));
        refused(ErrorCode.CONFLICT, enter(2), "server-1 is not connected");
        connect(1, 2);
        accepted(enter(2));
    }

    @Test
    void aServerInMaintenanceCannotBeStoppedOnceTheOtherPathsAreGone() {
        connect(1, 2, 3);
        accepted(enter(1));
        assertEquals("", risk(1));
        connect(1);
        assertContains(risk(1), "last path", HOST);
    }

    @Test
    void anInaccessiblePathIsNoAlarmButReplacesNoWorkingOne() {
        connect(1);
        for (int n : List.of(2, 3)) {
            connections.put(
                    n, List.of(new NvmeConnection(key(), false, false, false, false, false)));
        }
        pass(GRACE);
        assertEquals("DEGRADED: LIVE INACCESSIBLE INACCESSIBLE", paths());
        assertEquals(List.of(), problems());
        refused(ErrorCode.CONFLICT, enter(1), "server-2 cannot serve the volume");
        accepted(enter(2));
    }

    @Test
    void aHostThatLostItsLastPathWithItsServerHasAWarningUntilItIsUnpublished() {
        connect(4);
        start(4);
        pass(GRACE);
        assertEquals("LOST: MISSING MISSING MISSING", paths());
        assertProblem(
                ProblemKind.HOST_PATHS.id(),
                "0 of 3 paths",
                "ashlar volume unpublish db --host " + HOST);
        accepted(new Command.UnpublishVolume("db", HOST, 0));
        assertEquals(List.of(), problems());
        accepted(new Command.PublishVolume("db", HOST, false, true));
        pass(GRACE);
        assertEquals("DISCONNECTED: UNUSED UNUSED UNUSED", paths());
    }

    @Test
    void aServerThatHadTheLastPathIsRemovedOnceTheHostHasAnother() {
        connect(4);
        stop(4);
        refused(
                ErrorCode.IN_USE,
                new Command.RemoveServer(server(4), false),
                "had the last path",
                HOST);
        event(new Command.RemoveServer(server(4), /* force= */ true));
        event(drain(4));
        connect(1);
        connect();
        accepted(new Command.RemoveServer(server(4), false));
    }

    @Test
    void aServerThatHadTheLastPathIsNotRemovedWhileAnotherHasNotReported() {
        connect(4);
        stop(4);
        accepted(drain(1));
        silent.add(1);
        start(1);

        refused(
                ErrorCode.UNAVAILABLE,
                new Command.RemoveServer(server(4), false),
                "paths on server-1");
    }

    @Test
    void theRefusalIsTemporaryWhileAnUnlistedServerMayHaveAPath() {
        connect(1, 4);
        silent.add(4);
        elect();
        refused(ErrorCode.UNAVAILABLE, enter(1));

        silent.clear();
        report();
        accepted(enter(1));
    }

    @Test
    void authenticationIsNotRequiredOfAHostThatRetriesItsLastPath() {
        connect(4);
        stop(4);

        refused(
                ErrorCode.IN_USE,
                new Command.PublishVolume("db", HOST, false, true, Optional.of(true), false),
                "has lost its last path");
    }

    @Test
    void aHostThatDisconnectsWhileAServerIsDownHasLostNothing() {
        connect(1, 2, 3);
        stop(3);
        connect();
        pass(GRACE);
        assertEquals("DISCONNECTED: UNUSED UNUSED DOWN", paths());
        assertEquals(List.of(), problems());
    }

    @Test
    void aPathWithoutAuthenticationIsAProblemOnlyIfItsHostHasASecret() {
        connect(1, 2, 3);
        connections.put(1, List.of(new NvmeConnection(key(), true, true, true, false, false)));
        report();
        assertEquals(List.of(), problems());
        connections.put(2, List.of(new NvmeConnection(key(), true, false, true, false, false)));
        report();
        assertProblem(ProblemKind.HOST_UNAUTHENTICATED.id(), HOST, "'db' through server-2 without");
        assertEquals(1, health().unauthenticatedPaths());
    }

    @Test
    void authenticationIsRequiredOnlyWhenAllPathsHaveIt() {
        Command require =
                new Command.PublishVolume("db", HOST, false, true, Optional.of(true), false);
        connect(1, 2);
        connections.put(1, List.of(new NvmeConnection(key(), true, true, true, false, false)));
        report();
        assertTrue(plan(require).toString().contains("without authentication"));

        connections.put(2, List.of(new NvmeConnection(key(), true, true, true, false, false)));
        report();
        assertInstanceOf(Event.VolumePublished.class, event(require));
    }

    @Test
    void aNewLeaderRequiresAuthenticationOnlyWhenItKnowsThePaths() {
        Command require =
                new Command.PublishVolume("db", HOST, false, true, Optional.of(true), false);
        connect(1);
        silent.add(1);
        elect();
        refused(ErrorCode.UNAVAILABLE, require, "does not know the NVMe paths on server-1");
        event(
                new Command.PublishVolume(
                        "db", "nqn.new-host", false, true, Optional.of(true), false));

        silent.clear();
        report();
        refused(ErrorCode.IN_USE, require, "without authentication");
    }

    @Test
    void manyPublicationsGiveOneProblemForEachOfTheFirstHosts() {
        VolumeId logs = view(catalog.submit(createVolume("logs", GIB, 3))).volume().id();
        List<NvmeConnection> all = new ArrayList<>();
        for (int host = 10; host < 22; host++) {
            for (VolumeId volume : List.of(db, logs)) {
                String name = volume.equals(db) ? "db" : "logs";
                accepted(new Command.PublishVolume(name, "nqn.host-" + host, false, true));
                all.add(
                        new NvmeConnection(
                                new HostSubsystem("nqn.host-" + host, volume, Optional.empty()),
                                true,
                                false,
                                false,
                                false,
                                false));
            }
        }
        connections.put(1, all);
        pass(GRACE);
        assertEquals(10, problems().size());
        assertContains(problems().getLast().message(), "nqn.host-19", "lacks paths to 1 more");
        refused(ErrorCode.CONFLICT, enter(1), "nqn.host-10 to 'logs'", "and 21 more");
    }
}
