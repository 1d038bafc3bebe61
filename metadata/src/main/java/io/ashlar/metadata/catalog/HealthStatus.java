package io.ashlar.metadata.catalog;

import io.ashlar.metadata.catalog.health.ClusterHealth;
import io.ashlar.metadata.catalog.health.Health;
import io.ashlar.metadata.catalog.health.HostHealth;
import io.ashlar.metadata.table.TablesView;
import java.util.Set;

/** The health of the whole cluster, for the status and the metrics. */
public record HealthStatus(Shortage shortage, ClusterHealth health, HostHealth hosts) {

    /**
     * Examines the cluster.
     *
     * @param peersDown the metadata peers that do not answer the leader, as {@code id@host:port}
     */
    public static HealthStatus of(TablesView tables, GroupState group, Set<String> peersDown) {
        Health health = new Health(tables, group.view(), peersDown);
        Shortage shortage = Shortage.of(tables, health.missingDevices());
        return new HealthStatus(
                shortage,
                new ClusterHealth(health, shortage.fewestCopies()),
                new HostHealth(tables, group.view()));
    }

    /** Returns the number of extents with fewer usable mirrors than their policy requires. */
    public int extentsBelowPolicy() {
        return shortage.extents() + health.impairedExtents();
    }
}
