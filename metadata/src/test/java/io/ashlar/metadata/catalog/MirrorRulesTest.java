package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.refusal;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that an earlier version can never ignore the rules for a volume's mirrors. */
class MirrorRulesTest {

    private static final VolumePolicy PLAIN = new VolumePolicy(3, 1);
    private static final List<VolumePolicy> RULES =
            List.of(
                    PLAIN.withMinCopies(2),
                    PLAIN.withStrictZones(true),
                    PLAIN.withDeviceClass(Optional.of(new DeviceClass("ssd"))));
    private static final ServerReport EARLIER = ABLE.withAbilities(ServerReport.ENCRYPTION);

    private final Catalog catalog = catalog(3);
    private final VolumeRow plain = view(catalog.submit(createVolume("plain", GIB, 3))).volume();

    @BeforeEach
    void report() {
        for (int n = 1; n <= 3; n++) {
            catalog.ask(new Query.Heartbeat(server(n), 1, ABLE));
        }
    }

    private static Command create(VolumePolicy policy) {
        return new Command.CreateVolume(new UUID(1, 1), "db", GIB, 0, policy);
    }

    private List<Command> commands(VolumePolicy policy) {
        return List.of(create(policy), new Command.ConfigureVolume(plain.id(), PLAIN, policy));
    }

    @Test
    void rulesAreRefusedWhileALiveServerIsOlder() {
        catalog.ask(new Query.Heartbeat(server(2), 1, EARLIER));
        for (VolumePolicy policy : RULES) {
            for (Command command : commands(policy)) {
                assertEquals(ErrorCode.WRONG_VERSION, refusal(catalog.submit(command)));
            }
        }
    }

    @Test
    void rulesAreRefusedWhileAMetadataPeerIsOlder() {
        Observed observed =
                new Observed(
                        Cluster.able(catalog.tables()), Set.of(), Map.of("a@a:1", 7, "b@b:1", 6));
        GroupState group =
                new GroupState(List.of("a@a:1", "b@b:1"), "a@a:1", 0, Duration.ZERO, observed);
        for (VolumePolicy policy : RULES.subList(0, 2)) {
            for (Command command : commands(policy)) {
                Plan plan = Planner.plan(catalog.tables(), group, command);
                assertEquals(
                        ErrorCode.WRONG_VERSION,
                        refusal(assertInstanceOf(Plan.Answered.class, plan).answer()));
            }
        }
    }

    @Test
    void anOlderServerCannotCoordinateAVolumeWithAMinimumOfCopies() {
        VolumeRow row = view(catalog.submit(create(PLAIN.withMinCopies(2)))).volume();
        catalog.ask(new Query.Heartbeat(server(2), 1, EARLIER));
        assertEquals(
                ErrorCode.WRONG_VERSION,
                refusal(catalog.submit(new Command.AcquireLease(row.id(), holder(2, 1), false))));
        catalog.submit(new Command.AcquireLease(row.id(), holder(1, 1), false));
        assertEquals(
                Optional.of(holder(1, 1)),
                catalog.tables().volumes().get(row.id()).orElseThrow().lease().holder());
    }

    @Test
    void theMinimumOfCopiesIsAtMostTheNumberOfMirrors() {
        assertThrows(IllegalArgumentException.class, () -> PLAIN.withMinCopies(4));
        assertThrows(IllegalArgumentException.class, () -> PLAIN.withMinCopies(0));
        assertEquals(2, PLAIN.withMinCopies(3).withMirrors(2).minCopies());
    }

    @Test
    void classNamesIgnoreLetterCase() {
        assertEquals(new DeviceClass("nvme"), new DeviceClass("NVMe"));
        assertEquals(Optional.empty(), DeviceClass.parseRequirement("Any"));
        for (String bad : List.of("", "ANY", "a b", "-x", "x".repeat(33))) {
            assertThrows(IllegalArgumentException.class, () -> new DeviceClass(bad));
        }
    }
}
