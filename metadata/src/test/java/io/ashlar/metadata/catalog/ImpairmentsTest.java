package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.health.ImpairmentDetector;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MaintenanceRule;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.Impairments.Cause;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.ProbeWindows;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Feeds the leader the probes of three servers. */
class ImpairmentsTest extends CatalogFixture {

    private static final int ALWAYS = (1 << ProbeWindows.KEPT) - 1;

    /** The symptom of each pair of servers, whose key is the set of their numbers. */
    private final Map<Set<Integer>, Cause> symptoms = new HashMap<>();

    private final Map<Integer, Integer> delayMicros = new HashMap<>();
    private final Set<Integer> busy = new HashSet<>();
    private int windows = ALWAYS;

    /** The number of windows by which one direction of a slow link lags behind the other. */
    private int offset;

    private int servers = 3;

    ImpairmentsTest() {
        now = 1;
        registerServers(3);
    }

    private void impair(int n, Cause cause) {
        if (cause == Cause.STARVED_PROCESSOR) {
            delayMicros.put(n, 50_000);
        } else {
            IntStream.rangeClosed(1, servers)
                    .filter(other -> other != n)
                    .forEach(other -> symptoms.put(Set.of(n, other), cause));
        }
    }

    private ProbeReport probes(int n) {
        List<ProbeReport.Link> links = new ArrayList<>();
        for (int other = 1; other <= servers; other++) {
            if (other != n) {
                Cause cause = symptoms.get(Set.of(n, other));
                links.add(
                        new ProbeReport.Link(
                                server(other),
                                1,
                                ALWAYS,
                                cause == Cause.FLAPPING_LINK || cause == Cause.LARGE_PACKETS_LOST
                                        ? windows
                                        : 0,
                                cause == Cause.LARGE_PACKETS_LOST ? windows : 0,
                                cause == Cause.PACKET_LOSS ? windows : 0,
                                cause == Cause.SLOW_LINK ? windows << (n < other ? offset : 0) : 0,
                                cause == Cause.SLOW_LINK ? 21_000 : 500));
            }
        }
        int load = busy.contains(n) ? ALWAYS : 0;
        return new ProbeReport(
                links,
                IntStream.range(0, ProbeWindows.KEPT)
                        .mapToObj(age ->
                                (windows & 1 << age) == 0 ? 100 : delayMicros.getOrDefault(n, 100))
                        .toList(),
                load,
                load);
    }

    private LeaderView observe() {
        Reachability leader = new Reachability();
        for (int n = 1; n <= servers; n++) {
            ServerReport report =
                    ServerReport.NONE
                            .withLevel(ServerReport.LEVEL)
                            .withLoad(ServerLoad.NONE.withProbes(probes(n)));
            leader.heard(new Query.Heartbeat(server(n), 1, report));
            heartbeat(n, report);
        }
        return LeaderView.of(leader.reports(tables), Set.of(), Map.of(), now)
                .with(
                        new LeaderView.Findings(
                                leader.impairments(tables),
                                List.of(),
                                List.of(),
                                LeaderView.Scanned.NONE));
    }

    private Map<ServerId, Cause> blamed() {
        Map<ServerId, Cause> causes = new HashMap<>();
        observe()
                .impairments()
                .servers()
                .forEach((server, fault) -> causes.put(server, fault.cause()));
        return causes;
    }

    @ParameterizedTest
    @EnumSource
    void theServerAndTheCauseAreNamed(Cause cause) {
        impair(2, cause);
        assertEquals(Map.of(server(2), cause), blamed());
        assertEquals(
                List.of("server-2"),
                problemsOf("faulty-link", "cpu-starved").stream().map(Problem::subject).toList());
        assertEquals(
                Set.of(server(2)),
                ((Answer.Avoidance) catalog.ask(new Query.ShowAvoided())).avoided().servers());
    }

    @ParameterizedTest
    @EnumSource
    void aFaultThatAllServersHaveBlamesNone(Cause cause) {
        impair(1, cause);
        impair(2, cause);
        assertEquals(Map.of(), blamed());
    }

    @ParameterizedTest
    @EnumSource(names = {"STARVED_PROCESSOR", "PACKET_LOSS", "SLOW_LINK"})
    void aServerIsNotBlamedForItsOwnLoad(Cause cause) {
        impair(2, cause);
        busy.add(2);
        assertEquals(Map.of(), blamed());
        busy.clear();
        busy.addAll(List.of(1, 3));
        assertEquals(Map.of(server(2), cause), blamed());
    }

    @ParameterizedTest
    @EnumSource(names = "LARGE_PACKETS_LOST", mode = EnumSource.Mode.EXCLUDE)
    void aFaultMustPersistAndIsRememberedForAMinute(Cause cause) {
        impair(2, cause);
        windows = 0b111;
        assertEquals(Map.of(), blamed());
        windows = 0b1000_1000_1000_1000;
        assertEquals(Map.of(), blamed());
        windows = 0b1111 << 12;
        assertEquals(Map.of(server(2), cause), blamed());
        windows = ProbeWindows.advance(windows);
        assertEquals(Map.of(), blamed());
    }

    @Test
    void twoSlowMomentsDoNotCountOnceForEachDirection() {
        impair(2, Cause.SLOW_LINK);
        windows = 0b1010;
        offset = 1;
        assertEquals(Map.of(), blamed());
    }

    @Test
    void pausesOfAProcessAreNoFlappingLink() {
        impair(2, Cause.FLAPPING_LINK);
        impair(2, Cause.STARVED_PROCESSOR);
        assertEquals(Map.of(server(2), Cause.STARVED_PROCESSOR), blamed());
        busy.add(2);
        assertEquals(Map.of(), blamed());
    }

    @Test
    void aFaultBetweenTwoServersBlamesNeither() {
        symptoms.put(Set.of(1, 2), Cause.LARGE_PACKETS_LOST);
        assertEquals(Map.of(), blamed());
        assertEquals(
                List.of("server-1,server-2"),
                problemsOf("path-mtu").stream().map(Problem::subject).toList());
    }

    @Test
    void aServerThatHasLostItsSessionIsStillDiagnosed() {
        impair(2, Cause.LARGE_PACKETS_LOST);
        expire(2);
        assertEquals(Map.of(server(2), Cause.LARGE_PACKETS_LOST), blamed());
    }

    @Test
    void theProbesOfAnEarlierProcessDoNotCount() {
        impair(2, Cause.PACKET_LOSS);
        expire(2);
        catalog.submit(Cluster.register(2, 2));
        assertEquals(Map.of(), blamed());
    }

    @Test
    void twoOfFiveServersCanBeImpaired() {
        servers = 5;
        registerServers(5);
        impair(2, Cause.PACKET_LOSS);
        impair(4, Cause.STARVED_PROCESSOR);
        assertEquals(
                Map.of(server(2), Cause.PACKET_LOSS, server(4), Cause.STARVED_PROCESSOR), blamed());
    }

    private List<Answer.Handover> handoversOf(int n) {
        return new Handovers().of(tables, observe(), server(n), 0);
    }

    private static Command acquire(VolumeId volume, int n) {
        return new Command.AcquireLease(volume, new Holder(server(n), 1), false);
    }

    @Test
    void leasesMoveAwayAndStayAway() {
        VolumeId volume = addVolume("db", 1 << 20, 3).volume().id();
        long epoch = forceLease(volume, 2);
        assertEquals(List.of(), handoversOf(2));
        impair(2, Cause.SLOW_LINK);
        assertEquals(
                List.of(volume), handoversOf(2).stream().map(Answer.Handover::volume).toList());
        done(new Command.ReleaseLease(volume, new Holder(server(2), 1), epoch));
        refused(ErrorCode.LOCKED, "impaired", acquire(volume, 2));
        accepted(acquire(volume, 1));
        assertInstanceOf(
                Answer.Rejected.class,
                catalog.ask(new Query.WantHandover("db", Optional.of(server(2)))));
    }

    @Test
    void aLeaseStaysUnlessOtherServersHaveEnoughCopies() {
        VolumeView view = addVolume("db", 1 << 20, 3);
        forceLease(view.volume().id(), 2);
        ExtentId extent = view.extents().getFirst().id();
        removeMember(mirrorOnServer(extent, 1));
        impair(2, Cause.LARGE_PACKETS_LOST);
        assertEquals(List.of(), handoversOf(2), "its clients could not reach the one other copy");
        impair(2, Cause.PACKET_LOSS);
        assertEquals(1, handoversOf(2).size());
        removeMember(mirrorOnServer(extent, 3));
        assertEquals(List.of(), handoversOf(2));
    }

    @Test
    void aLeaseDoesNotMoveToAnotherImpairedServer() {
        List<VolumeId> volumes =
                IntStream.range(0, 8)
                        .mapToObj(i -> addVolume("v" + i, 1 << 20, 3).volume().id())
                        .toList();
        volumes.forEach(volume -> forceLease(volume, 1));
        servers = 5;
        registerServers(5);
        impair(1, Cause.PACKET_LOSS);
        impair(2, Cause.LARGE_PACKETS_LOST);

        assertEquals(Set.of(server(1), server(2)), blamed().keySet());
        assertEquals(
                List.of(server(3)),
                handoversOf(1).stream().map(Answer.Handover::to).distinct().toList());
    }

    @Test
    void aServerThatDoesNotReportItsLoadIsNotBlamedForASlowLink() {
        impair(2, Cause.SLOW_LINK);

        assertEquals(
                Impairments.NONE,
                ImpairmentDetector.find(
                        tables.servers().rows(),
                        Map.of(server(1), probes(1), server(3), probes(3))));
    }

    @Test
    void newMirrorsAvoidAnImpairedServer() {
        impair(2, Cause.PACKET_LOSS);
        observe();
        for (int i = 0; i < 6; i++) {
            assertEquals(
                    Set.of(server(1), server(3)),
                    addVolume("v" + i, 1 << 20, 2).servers().keySet());
        }
        assertEquals(3, addVolume("all", 1 << 20, 3).servers().size());
    }

    @Test
    void serversAreToldToRereadWhatToAvoid() {
        Agenda before = Agenda.of(tables, observe(), 1, Optional.empty(), observe().avoided());
        impair(2, Cause.PACKET_LOSS);
        assertNotEquals(
                before.notice(server(1)),
                Agenda.of(tables, observe(), 1, Optional.of(before), Avoided.NONE)
                        .notice(server(1)));
    }

    @Test
    void aMirrorThatIsKeptOutOnAnImpairedServerBlocksNoMaintenance() {
        VolumeRow volume = addVolume("db", 1 << 30, 3).volume();
        forceLease(volume.id(), 2);
        removeMember(mirrorOnServer(volume.extents().getFirst(), 3));
        Check check = Check.SPARE_COPY;
        assertTrue(new MaintenanceRule(tables, observe(), server(1)).risk(check).isPresent());

        impair(3, Cause.STARVED_PROCESSOR);

        assertEquals(
                Optional.empty(), new MaintenanceRule(tables, observe(), server(1)).risk(check));
    }
}
