package io.ashlar.metadata.raft.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.rules.LeaderView;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cluster metrics of the leader. */
class ClusterSampleTest {

    @Test
    void theIdleVolumesOnAFailedDeviceOfALiveServerAreCounted() {
        Catalog catalog = Cluster.catalog(1);
        catalog.submit(Cluster.createVolume("single", Cluster.GIB, 1));
        catalog.submit(Cluster.register(2, 1));
        catalog.submit(Cluster.createVolume("pair", Cluster.GIB, 2));
        catalog.submit(new Command.ReportDevice(Cluster.server(1), Cluster.device(1), true));

        ClusterSample sample =
                ClusterSample.of(
                        catalog.tables(),
                        new GroupState(List.of(), "m1", 0, Duration.ZERO, LeaderView.NOTHING));

        assertEquals(
                List.of(2, 1, 2, 1),
                List.of(
                        sample.serversAlive(),
                        sample.devicesFailed(),
                        sample.volumesDegraded(),
                        sample.volumesUnavailable()));
    }
}
