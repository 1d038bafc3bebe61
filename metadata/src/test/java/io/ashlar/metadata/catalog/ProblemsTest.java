package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.VolumeHealth;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemsTest {

    private final Catalog catalog = catalog(3);

    private Answer.Status status() {
        return (Answer.Status) catalog.ask(new Query.ShowStatus());
    }

    private List<VolumeHealth> health() {
        return ((Answer.Volumes) catalog.ask(new Query.ListVolumes(true))).health();
    }

    @Test
    void anIdleVolumeLacksTheMirrorsOfADeadServerAndOfAFailedDevice() {
        catalog.submit(createVolume("db", GIB, 3));
        assertEquals(List.of(new VolumeHealth(3, 3)), health());
        assertEquals(List.of(), status().problems());

        catalog.submit(new Command.ExpireServer(server(2), 1));
        catalog.submit(new Command.ReportDevice(server(3), device(3), true));

        assertEquals(List.of(new VolumeHealth(3, 1)), health());
        assertEquals(1, status().volumesDegraded());
        Problem problem = status().problems().getFirst();
        assertEquals(Problem.DEGRADED, problem.kind());
        assertEquals(
                "volume 'db' has 1 of 3 mirrors; not reachable: server-2, server-3",
                problem.message());
    }

    @Test
    void namesTheFirstVolumesAndCountsAll() {
        for (int i = 10; i < 32; i++) {
            catalog.submit(createVolume("v" + i, GIB, 3));
        }
        catalog.submit(new Command.ExpireServer(server(2), 1));
        assertEquals(22, status().volumesDegraded());
        assertEquals(10, status().problems().size());
        assertEquals("v10", status().problems().getFirst().subject());
    }

    @Test
    void saysWhyADrainCannotEnd() {
        catalog.submit(createVolume("db", GIB, 3));
        catalog.submit(new Command.DrainServer(server(2), true));

        Problem problem = status().problems().getFirst();
        assertEquals(Problem.STUCK, problem.kind());
        assertEquals("server-2", problem.subject());
        assertTrue(
                problem.message().contains("needs 3 servers")
                        && problem.message().contains("2 can"),
                problem.message());

        catalog.submit(register(4, 1));
        assertEquals(List.of(), status().problems());
    }

    @Test
    void saysThatTheOthersHaveNoRoom() {
        catalog.submit(register(4, 1, "zone-4", GIB));
        catalog.submit(createVolume("db", 50 * GIB, 3));
        catalog.submit(new Command.DrainServer(server(2), true));
        String message = status().problems().getFirst().message();
        assertTrue(message.contains("room") && message.contains("add devices"), message);
    }
}
