package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.answerOf;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that an earlier version can never ignore the rules for a volume's mirrors. */
class MirrorRulesTest extends CatalogFixture {

    private static final VolumePolicy PLAIN = new VolumePolicy(3, 1);
    private static final List<VolumePolicy> RULES =
            List.of(
                    PLAIN.withMinCopies(2),
                    PLAIN.withStrictZones(true),
                    PLAIN.withDeviceClass(Optional.of(new DeviceClass("ssd"))));
    private static final ServerReport EARLIER = ABLE.withAbilities(ServerReport.ENCRYPTION);

    private VolumeRow plain;

    @BeforeEach
    void begin() {
        startServers(3);
        plain = addVolume("plain", GIB, 3).volume();
    }

    private static Command create(VolumePolicy policy) {
        return createVolume("db", GIB, policy);
    }

    private List<Command> commands(VolumePolicy policy) {
        return List.of(create(policy), new Command.ConfigureVolume(plain.id(), PLAIN, policy));
    }

    @Test
    void rulesAreRefusedWhileALiveServerIsOlder() {
        heartbeat(2, EARLIER);
        for (VolumePolicy policy : RULES) {
            for (Command command : commands(policy)) {
                refused(ErrorCode.WRONG_VERSION, command);
            }
        }
    }

    @Test
    void rulesAreRefusedWhileAMetadataPeerIsOlder() {
        GroupState group = Cluster.group(Cluster.able(tables), Map.of("a@a:1", 7, "b@b:1", 6));
        for (VolumePolicy policy : RULES.subList(0, 2)) {
            for (Command command : commands(policy)) {
                Plan plan = Planner.plan(tables, group, command);
                assertEquals(ErrorCode.WRONG_VERSION, refusal(answerOf(plan)));
            }
        }
    }

    @Test
    void anOlderServerCannotCoordinateAVolumeWithAMinimumOfCopies() {
        VolumeRow row = volumeAfter(create(PLAIN.withMinCopies(2)));
        heartbeat(2, EARLIER);
        refused(ErrorCode.WRONG_VERSION, acquireLease(row.id(), 2));
        catalog.submit(acquireLease(row.id(), 1));
        assertEquals(Optional.of(holder(1, 1)), row(row.id()).lease().holder());
    }

    @Test
    void theMinimumOfCopiesIsAtMostTheNumberOfMirrors() {
        assertThrows(IllegalArgumentException.class, () -> PLAIN.withMinCopies(4));
        assertThrows(IllegalArgumentException.class, () -> PLAIN.withMinCopies(-1));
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
