package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReachabilityTest extends CatalogFixture {

    /** Sends a heartbeat from a server that cannot reach the first process of these servers. */
    private Answer.Heard misses(int from, Integer... to) {
        List<ServerReport.Unreached> unreached =
                Stream.of(to)
                        .map(n ->
                                new ServerReport.Unreached(
                                        server(n), 1, Duration.ofSeconds(30), "no route to host"))
                        .toList();
        ServerReport report = new ServerReport("", unreached, List.of());
        return heartbeat(from, report);
    }

    private Set<ServerId> cutOff() {
        Answer.Servers servers = (Answer.Servers) catalog.ask(new Query.ListServers(true));
        return Reachability.cutOff(tables, servers.reports());
    }

    @Test
    void aServerThatMostOthersCannotReachIsCutOffAndGetsNoMirrors() {
        registerServers(4);
        misses(1, 4);
        assertEquals(Set.of(), cutOff());
        misses(2, 4);
        assertEquals(Set.of(server(4)), cutOff());

        Answer.Rejected four = rejected(createVolume("four", GIB, 0, new VolumePolicy(4, 4)));
        assertContains(four.message(), "server-4");
        assertEquals(3, addVolume("later-four", GIB, 4).servers().size());
        VolumeView three = addVolume("three", GIB, 3);
        assertEquals(Set.of(server(1), server(2), server(3)), three.servers().keySet());
    }

    @Test
    void aServerThatReachesNoOtherIsTheOnlyOneCutOff() {
        registerServers(4);
        misses(2, 1, 3, 4);
        assertEquals(Set.of(server(2)), cutOff());
    }

    @Test
    void ofTwoServersTheOneThatIsNotReachedIsCutOff() {
        registerServers(2);
        misses(2, 1);
        assertEquals(Set.of(server(1)), cutOff());
        // Neither reaches the other, but one of them still accepts volumes with one mirror.
        misses(1, 2);
        assertEquals(1, cutOff().size());
        assertInstanceOf(Answer.Volume.class, catalog.submit(createVolume("one", GIB, 1)));
    }

    @Test
    void aReportIsOfOneProcessAndOverWithIt() {
        registerServers(4);
        misses(1, 4);
        misses(2, 4);
        catalog.submit(register(4, 2));
        assertEquals(Set.of(), cutOff());
    }

    @Test
    void theReportOfAServerThatIsGoneCountsNoMore() {
        registerServers(4);
        misses(1, 4);
        misses(2, 4);
        expire(1);
        expire(2);
        assertEquals(Set.of(), cutOff());
    }

    @Test
    void reportsUnreachableServersToOperatorsAndToTheServerItself() {
        registerServers(4);
        misses(1, 4);
        misses(2, 4);
        Answer.Status status = status();
        assertEquals(1, status.problems().size(), status.toString());
        Problem problem = status.problems().getFirst();
        assertEquals(ProblemKind.UNREACHABLE.id(), problem.kind());
        assertEquals("server-4", problem.subject());
        assertContains(problem.message(), "server-1, server-2", "no route to host");

        assertEquals(problem.message(), misses(4).warning());
        assertEquals("", misses(1, 4).warning());
    }

    private List<String> named() {
        Answer.Status status = status();
        return status.problems().stream().map(Problem::subject).toList();
    }

    /** A server behind a firewall cannot reach the others either, although they are healthy. */
    @Test
    void onlyTheOneThatIsCutOffIsNamed() {
        registerServers(4);
        misses(1, 4);
        misses(2, 4);
        misses(3, 4);
        misses(4, 1, 2, 3);
        assertEquals(List.of("server-4"), named());
        assertEquals("", misses(1, 4).warning());
    }

    @Test
    void ofTwoThatDoNotReachEachOtherTheWorseOneIsNamed() {
        registerServers(4);
        misses(1, 2);
        misses(2, 1);
        assertEquals(List.of("server-2"), named());
    }

    @Test
    void ofTwoThatDoNotReachEachOtherTheOneThatMoreServersMissIsNamed() {
        registerServers(6);
        misses(1, 2);
        misses(2, 1);
        misses(3, 1);
        assertEquals(List.of("server-1"), named());
    }

    @Test
    void anUnreachableMirrorCausesNoTakeover() {
        registerServers(3);
        VolumeView db = addVolume("db", GIB, 3);
        ExtentRow extent = db.extents().getFirst();
        catalog.submit(acquireLease(db.volume().id(), 1));
        removeMember(mirrorOnServer(extent.id(), 3));
        catalog.submit(releaseLease(db.volume().id(), 1, 1));
        assertEquals(1, neglected(1, 2).size());

        misses(1, 3);
        misses(2, 3);
        assertEquals(0, neglected(1, 2, 3).size());
    }
}
