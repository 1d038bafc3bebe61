package io.ashlar.ops.backup.store;

import io.ashlar.ops.backup.store.StoreScenario.History;
import io.ashlar.ops.backup.store.StoreScenario.Operation;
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
@Tag("full")
@Execution(ExecutionMode.CONCURRENT) // .ci/parts enables it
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
        for (History history : History.values()) {
            StoreEnumeration enumeration = new StoreEnumeration(history, UnaryOperator.identity());
            enumeration.nested(first, second);
            enumeration.withFaults(first, second, 5);
            enumeration.interleaved(first, second);
        }
    }
}
