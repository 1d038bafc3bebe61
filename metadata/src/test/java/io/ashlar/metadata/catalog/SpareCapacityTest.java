package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumePolicy;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the warning with what repairs do when the server really fails. */
class SpareCapacityTest {

    private static final VolumePolicy TWO = new VolumePolicy(2, 1);

    private static ThinCluster cluster(long... mebibytes) {
        ThinCluster cluster = new ThinCluster();
        for (int i = 0; i < mebibytes.length; i++) {
            cluster.add(i + 1, "zone-" + i, mebibytes[i]);
        }
        return cluster;
    }

    private static List<Problem> warnings(ThinCluster cluster) {
        return cluster.problemsOf(ProblemKind.NO_SPARE_CAPACITY.id());
    }

    private static boolean repairsTheLossOf(ThinCluster cluster, String server) {
        cluster.expire(Integer.parseInt(server.replaceAll("\\D", "")));
        cluster.run(1);
        cluster.step(Duration.ofMinutes(11).toNanos());
        cluster.run(60);
        return cluster.status().problems().stream()
                .noneMatch(problem -> problem.is(ProblemKind.DEGRADED));
    }

    @Test
    void warnsExactlyIfTheRepairWouldLackSpace() {
        Set<Boolean> outcomes = new HashSet<>();
        for (long size : List.of(100L, 500L, 590L, 610L, 700L)) {
            ThinCluster cluster = cluster(4000, 4000, 4000);
            cluster.create("db", 6, TWO, () -> size);
            boolean silent = warnings(cluster).isEmpty();
            assertEquals(repairsTheLossOf(cluster, "1"), silent, size + " MiB in each extent");
            outcomes.add(silent);
        }
        assertEquals(Set.of(true, false), outcomes);
    }

    @Test
    void tooFewServersOrASingleMirrorAreNoLackOfSpace() {
        ThinCluster cluster = cluster(4000, 4000, 4000);
        cluster.create("db", 4, new VolumePolicy(3, 1), () -> 700);
        cluster.create("scratch", 3, new VolumePolicy(1, 1), () -> 700);
        assertEquals(List.of(), warnings(cluster));
    }

    @Test
    void theAdvisedDeviceEndsTheWarning() {
        ThinCluster cluster = cluster(4000, 4000, 4000);
        cluster.create("db", 6, TWO, () -> 700);
        for (int added = 0; !warnings(cluster).isEmpty(); added++) {
            assertTrue(added < 3, warnings(cluster)::toString);
            String message = warnings(cluster).getFirst().message();
            Matcher advice = Pattern.compile("add a device to server '\\D*(\\d)'").matcher(message);
            assertTrue(advice.find(), message);
            int server = Integer.parseInt(advice.group(1));
            cluster.add(server, "zone-" + (server - 1), 4000, 4000);
        }
        assertTrue(repairsTheLossOf(cluster, "1"));
    }

    @Test
    void spaceOfAnotherClassOrInTheSameZoneDoesNotHelp() {
        Optional<DeviceClass> ssd = Optional.of(new DeviceClass("ssd"));
        for (boolean sameZone : List.of(true, false)) {
            ThinCluster cluster = new ThinCluster();
            cluster.add(1, "a", ssd, 5000);
            cluster.add(2, "a", ssd, 4000);
            cluster.add(3, "b", ssd, 4900);
            cluster.create("db", 6, TWO.withDeviceClass(ssd).withStrictZones(true), () -> 700);
            cluster.add(
                    4,
                    sameZone ? "b" : "a",
                    sameZone ? ssd : Optional.of(new DeviceClass("hdd")),
                    4800);
            cluster.add(5, "c", ssd, 300);

            Problem warning = warnings(cluster).getFirst();
            assertTrue(warning.message().contains("add a device of class 'ssd'"), warning::message);
            assertFalse(repairsTheLossOf(cluster, warning.subject()));
        }
    }

    @Test
    void aSampleStandsForManyMirrors() {
        for (long size : List.of(500L, 700L)) {
            ThinCluster cluster = cluster(600_000, 600_000, 600_000);
            cluster.create("db", 900, TWO, () -> size);
            cluster.sampleSizes(64);
            assertEquals(size == 500, warnings(cluster).isEmpty(), size + " MiB in each extent");
        }
    }
}
