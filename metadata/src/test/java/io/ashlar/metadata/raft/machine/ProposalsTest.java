package io.ashlar.metadata.raft.machine;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProposalsTest {

    private static final GroupState GROUP =
            new GroupState(List.of(), "", 0, Duration.ZERO, LeaderView.NOTHING);

    private final TablesView tables = catalog(4).tables();
    private final Proposals proposals = new Proposals();

    private Event plan(String volume, int mirrors) {
        Plan plan =
                Planner.plan(
                        tables,
                        GROUP.view().withInFlight(proposals.inFlightUsage()),
                        createVolume(volume, GIB, mirrors));
        return ((Plan.Proposed) plan).event();
    }

    @Test
    void volumesMadeAtOnceSpreadOverTheDevices() {
        Map<DeviceId, Integer> mirrors = new HashMap<>();
        for (int i = 0; i < 8; i++) {
            Event event = plan("volume-" + i, 2);
            proposals.begin(event, 0);
            for (LocationRow at : ((Event.VolumeCreated) event).locations()) {
                mirrors.merge(at.device(), 1, Integer::sum);
            }
        }
        assertEquals(4, mirrors.size());
        assertTrue(mirrors.values().stream().allMatch(count -> count == 4), mirrors.toString());
    }

    @Test
    void aTokensCreationWithSettingsCountsAsUsage() {
        Event creation =
                new Event.CreatedWithSettings(
                        (Event.VolumeCreated) plan("db", 2), Map.of("deleteProtection", "true"));
        proposals.begin(
                new Event.Delegated(
                        1, Optional.empty(), Optional.empty(), 0, List.of(), "db", "", creation),
                0);
        assertEquals(2, proposals.inFlightUsage().size());
    }

    @Test
    void aVolumeThatStartsWithFewerMirrorsUsesOnlyThose() {
        Catalog catalog = catalog(3);
        catalog.submit(new Command.ExpireServer(Cluster.server(3), 1));
        Plan plan = Planner.plan(catalog.tables(), GROUP.view(), createVolume("db", GIB, 3));

        proposals.begin(((Plan.Proposed) plan).event(), 0);

        assertEquals(2, proposals.inFlightUsage().size());
    }

    @Test
    void onlyAConcurrentCreationIsLate() {
        Proposals.Proposal first = proposals.begin(plan("first", 2), 0);
        assertFalse(first.late());
        assertTrue(proposals.begin(plan("second", 2), 1).late());
        assertFalse(proposals.begin(new Event.ClusterFormed(Cluster.ID, 0), 2).late());
    }

    @Test
    void appliedExpiredAndEarlierProposalsAreForgotten() {
        Proposals.Proposal applied = proposals.begin(plan("applied", 2), 0);
        proposals.ended(applied);
        assertEquals(Map.of(), proposals.inFlightUsage());

        proposals.begin(plan("dropped", 2), 0);
        long later = Duration.ofSeconds(11).toNanos();
        assertFalse(proposals.begin(plan("next", 2), later).late());

        proposals.restart();
        assertEquals(Map.of(), proposals.inFlightUsage());
    }
}
