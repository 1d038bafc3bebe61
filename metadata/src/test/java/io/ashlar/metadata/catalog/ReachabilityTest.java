package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReachabilityTest {

    private Catalog catalog = catalog(4);

    /** Sends a heartbeat from a server that cannot reach the first process of these servers. */
    private Answer.Heard misses(int from, Integer... to) {
        List<ServerReport.Unreached> unreached =
                Stream.of(to)
                        .map(n ->
                                new ServerReport.Unreached(
                                        server(n), 1, Duration.ofSeconds(30), "no route to host"))
                        .toList();
        ServerReport report = new ServerReport("", unreached, List.of());
        return (Answer.Heard) catalog.ask(new Query.Heartbeat(server(from), 1, report));
    }

    private Set<ServerId> cutOff() {
        Answer.Servers servers = (Answer.Servers) catalog.ask(new Query.ListServers(true));
        return Reachability.cutOff(catalog.tables(), servers.reports());
    }

    @Test
    void aServerThatMostOthersCannotReachIsCutOffAndGetsNoMirrors() {
        misses(1, 4);
        assertEquals(Set.of(), cutOff());
        misses(2, 4);
        assertEquals(Set.of(server(4)), cutOff());

        Answer.Rejected four =
                assertInstanceOf(
                        Answer.Rejected.class, catalog.submit(createVolume("four", GIB, 4)));
        assertTrue(four.message().contains("server-4"), four.message());
        VolumeView three = Cluster.view(catalog.submit(createVolume("three", GIB, 3)));
        assertEquals(Set.of(server(1), server(2), server(3)), three.servers().keySet());
    }

    @Test
    void aServerThatReachesNoOtherIsTheOnlyOneCutOff() {
        misses(2, 1, 3, 4);
        assertEquals(Set.of(server(2)), cutOff());
    }

    @Test
    void ofTwoServersTheOneThatIsNotReachedIsCutOff() {
        catalog = catalog(2);
        misses(2, 1);
        assertEquals(Set.of(server(1)), cutOff());
        // Neither reaches the other, but one of them still accepts volumes with one mirror.
        misses(1, 2);
        assertEquals(1, cutOff().size());
        assertInstanceOf(Answer.Volume.class, catalog.submit(createVolume("one", GIB, 1)));
    }

    @Test
    void aReportIsOfOneProcessAndOverWithIt() {
        misses(1, 4);
        misses(2, 4);
        catalog.submit(register(4, 2));
        assertEquals(Set.of(), cutOff());
    }

    @Test
    void theReportOfAServerThatIsGoneCountsNoMore() {
        misses(1, 4);
        misses(2, 4);
        catalog.submit(new Command.ExpireServer(server(1), 1));
        catalog.submit(new Command.ExpireServer(server(2), 1));
        assertEquals(Set.of(), cutOff());
    }

    @Test
    void reportsUnreachableServersToOperatorsAndToTheServerItself() {
        misses(1, 4);
        misses(2, 4);
        Answer.Status status = (Answer.Status) catalog.ask(new Query.ShowStatus());
        assertEquals(1, status.problems().size(), status.toString());
        Problem problem = status.problems().getFirst();
        assertEquals(Problem.UNREACHABLE, problem.kind());
        assertEquals("server-4", problem.subject());
        assertTrue(problem.message().contains("server-1, server-2"), problem.message());
        assertTrue(problem.message().contains("no route to host"), problem.message());

        assertEquals(problem.message(), misses(4).warning());
        assertEquals("", misses(1, 4).warning());
    }

    private List<String> named() {
        Answer.Status status = (Answer.Status) catalog.ask(new Query.ShowStatus());
        return status.problems().stream().map(Problem::subject).toList();
    }

    /** A server behind a firewall cannot reach the others either, although they are healthy. */
    @Test
    void onlyTheOneThatIsCutOffIsNamed() {
        misses(1, 4);
        misses(2, 4);
        misses(3, 4);
        misses(4, 1, 2, 3);
        assertEquals(List.of("server-4"), named());
        assertEquals("", misses(1, 4).warning());
    }

    @Test
    void ofTwoThatDoNotReachEachOtherTheWorseOneIsNamed() {
        misses(1, 2);
        misses(2, 1);
        assertEquals(List.of("server-2"), named());
        catalog = catalog(6);
        misses(1, 2);
        misses(2, 1);
        misses(3, 1);
        assertEquals(List.of("server-1"), named());
    }

    @Test
    void anUnreachableMirrorCausesNoTakeover() {
        catalog = catalog(3);
        VolumeView db = Cluster.view(catalog.submit(createVolume("db", GIB, 3)));
        ExtentRow extent = db.extents().getFirst();
        catalog.submit(new Command.AcquireLease(db.volume().id(), Cluster.holder(1, 1), false));
        MirrorId lost =
                extent.mirrors().stream()
                        .filter(m ->
                                catalog.tables()
                                        .locations()
                                        .get(m)
                                        .filter(at -> at.server().equals(server(3)))
                                        .isPresent())
                        .findFirst()
                        .orElseThrow();
        catalog.submit(
                Cluster.changeMembers(
                        new Command.RemoveMember(extent.id(), 1, extent.setVersion(), lost)));
        catalog.submit(new Command.ReleaseLease(db.volume().id(), Cluster.holder(1, 1), 1));
        assertEquals(1, neglected(1) + neglected(2));

        misses(1, 3);
        misses(2, 3);
        assertEquals(0, neglected(1) + neglected(2) + neglected(3));
    }

    private int neglected(int n) {
        return ((Answer.Volumes) catalog.ask(new Query.ListNeglected(server(n)))).volumes().size();
    }
}
