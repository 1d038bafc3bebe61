package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeHealth;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProblemsTest extends CatalogFixture {

    @BeforeEach
    void begin() {
        registerServers(3);
    }

    private List<VolumeHealth> health() {
        return list(new Query.ListVolumes(true, VolumeSelection.ALL)).health();
    }

    @Test
    void anIdleVolumeLacksTheMirrorsOfADeadServerAndOfAFailedDevice() {
        catalog.submit(createVolume("db", GIB, 3));
        assertEquals(List.of(new VolumeHealth(3, 3)), health());
        assertEquals(List.of(), status().problems());

        expire(2);
        catalog.submit(new Command.ReportDevice(server(3), device(3), true));

        assertEquals(List.of(new VolumeHealth(3, 1)), health());
        assertEquals(1, status().volumesDegraded());
        assertEquals(
                "writes to volume 'db' wait: it has 1 of the 2 in-sync copies that it requires; bring back its other mirrors, or accept the risk with 'ashlar volume set db --min-copies 1' (command line of 0.4.0 or later)",
                status().problems().getFirst().message());
        Problem problem = status().problems().get(1);
        assertEquals(ProblemKind.DEGRADED.id(), problem.kind());
        assertEquals(
                "volume 'db' has 1 of 3 mirrors; not reachable: server-2, server-3",
                problem.message());
        List<Problem.Cause> causes =
                List.of(
                        new Problem.Cause("unreachable", "server-2"),
                        new Problem.Cause("unreachable", "server-3"));
        assertEquals(causes, problem.causes());
        assertEquals(causes, status().problems().getFirst().causes());
        assertEquals(Optional.empty(), problem.sinceMillis());
    }

    @Test
    void anOutageHasItsFaultAsItsCause() {
        catalog.submit(createVolume("db", GIB, 1));
        IntStream.rangeClosed(1, 3).forEach(this::expire);

        Problem outage = status().problems().getLast();
        assertEquals(ProblemKind.UNAVAILABLE.id(), outage.kind());
        Problem.Cause cause = outage.causes().getFirst();
        assertEquals("no-mirror", cause.kind());
        assertContains(outage.message(), "its last writes are on " + cause.subject());
    }

    @Test
    void namesTheFirstVolumesAndCountsAll() {
        for (int i = 10; i < 32; i++) {
            catalog.submit(createVolume("v" + i, GIB, 3));
        }
        expire(2);
        assertEquals(22, status().volumesDegraded());
        assertEquals(10, status().problems().size());
        assertEquals("v10", status().problems().getFirst().subject());
    }

    @Test
    void saysWhyADrainCannotEnd() {
        catalog.submit(createVolume("db", GIB, 3));
        drainServer(2);

        Problem problem = status().problems().getFirst();
        assertEquals(ProblemKind.STUCK.id(), problem.kind());
        assertEquals("server-2", problem.subject());
        assertContains(problem.message(), "needs 3 servers", "2 can");

        catalog.submit(register(4, 1));
        assertEquals(List.of(), status().problems());
    }

    @Test
    void saysThatTheOthersHaveNoRoom() {
        catalog.submit(register(4, 1, "zone-4", GIB));
        catalog.submit(createVolume("db", 50 * GIB, 3));
        drainServer(2);
        String message = status().problems().getFirst().message();
        assertContains(message, "room", "add devices");
    }
}
