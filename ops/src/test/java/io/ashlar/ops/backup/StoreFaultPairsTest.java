package io.ashlar.ops.backup;

import io.ashlar.ops.backup.StoreScenario.History;
import io.ashlar.ops.backup.StoreScenario.Operation;
import io.ashlar.ops.process.TestForm;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every pair of commands runs together, with a lock that holds and with one that expires. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT) // only in the release suite, which enables it
class StoreFaultPairsTest {
    static List<Arguments> pairs() {
        return TestForm.part(
                Stream.of(Operation.values())
                        .flatMap(first ->
                                Stream.of(Operation.values())
                                        .map(second -> Arguments.of(first, second)))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void noConcurrentCommandHarmsAReportedBackup(Operation first, Operation second) {
        for (History history :
                TestForm.choose(
                        List.of(History.HEALTHY, History.DAMAGED), List.of(History.values()))) {
            StoreEnumeration enumeration = new StoreEnumeration(history, UnaryOperator.identity());
            enumeration.nested(first, second);
            int samples = needsFaults(List.of(first, second), history) ? 1 : 0;
            enumeration.withFaults(first, second, TestForm.choose(samples, 5));
            if (TestForm.choose(false, true)) {
                enumeration.interleaved(first, second);
            }
        }
    }

    /** The short form adds faults to a restore only if the other command deletes its backup. */
    private static boolean needsFaults(List<Operation> pair, History history) {
        return !pair.contains(Operation.RESTORE)
                || (pair.contains(Operation.PRUNE) && history == History.HEALTHY);
    }
}
