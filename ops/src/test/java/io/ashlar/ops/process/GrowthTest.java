package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.ops.cli.OptionsPage;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the steps and the gates of {@link GrowthIT}, without a cluster. */
class GrowthTest {

    /** The commands that do nothing with a volume's extents, data, snapshots or schedules. */
    private static final List<String> UNRELATED =
            List.of(
                    "(remote|job|notify|token|config|store|host-key|machine|encryption) .*",
                    "audit|secret (list|reseal)",
                    "metadata (add|override|readdress|remove|transfer)",
                    "device (adopt|grow|remove|replace)|server remove",
                    "backup (release|tables)|hold release",
                    "init|join|agent|login|logout|dev|completion|names|help|train");

    /** The commands that do the work of a measured step. */
    private static final List<String> SAME_WORK =
            List.of(
                    "device (drain|undrain|set-class)|server maintenance .*|cluster .*",
                    "backup (claims|restore-all)|replication add|rewrite abandon",
                    "attach|detach|release|relay|mount|unmount|bench|api|csi(-failover|-share)?|runner|console|top|doctor",
                    "support-bundle|backup serve|safety");

    /** The commands that need a damaged cluster or an encrypted volume. */
    private static final List<String> NOT_MEASURED =
            List.of(
                    "volume (override|rekey)|secret replace|resume|metadata (import|rebuild)",
                    "source (abandon|move|skip-unreadable)");

    private static final List<String> STEPS =
            GrowthSteps.all().stream().map(GrowthSteps.Step::name).toList();

    @Test
    void everyCommandOnAVolumeHasAStep() {
        String others =
                Stream.of(UNRELATED, SAME_WORK, NOT_MEASURED)
                        .flatMap(List::stream)
                        .collect(Collectors.joining("|"));

        assertEquals(
                List.of(),
                CopyOperationTest.commands(OptionsPage.ashlar())
                        .filter(command -> !command.matches(others))
                        .filter(command ->
                                STEPS.stream()
                                        .noneMatch(step -> (step + " ").startsWith(command + " ")))
                        .toList(),
                "add a new command to GrowthSteps, or list it in this test");
    }

    @Test
    void stepsHaveDifferentNames() {
        assertEquals(STEPS.stream().distinct().toList(), STEPS);
    }

    @Test
    void aCountMayGrowTwelvefold() {
        assertEquals(List.of(), requests(120_000).excessOver(requests(10_000), 0));
        assertEquals(1, requests(120_001).excessOver(requests(10_000), 0).size());
    }

    @Test
    void anEmptyExtentMayCostARequestButItsPagesMayNot() {
        assertEquals(List.of(), requests(1000).excessOver(requests(100), 900));
        assertEquals(1, requests(1000 * 16_384).excessOver(requests(100 * 16_384), 900).size());
    }

    private static GrowthCost requests(long count) {
        return new GrowthCost(0, 0, count, 0, 0);
    }
}
