package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.backup.store.StoreScenario.History;
import io.ashlar.ops.backup.store.StoreScenario.Operation;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each request of each command fails, loses its reply, lies, or is the last before a kill. */
@Tag("long")
class StoreFaultsTest {
    @ParameterizedTest
    @EnumSource
    void noFaultOfOneCommandHarmsAReportedBackup(History history) {
        for (Operation operation : Operation.values()) {
            new StoreEnumeration(history, UnaryOperator.identity()).alone(operation);
        }
    }

    @ParameterizedTest
    @EnumSource
    void findsThePlantedBug(PlantedStoreBug bug) {
        AssertionError found = assertThrows(AssertionError.class, bug::enumerate);
        assertTrue(
                String.valueOf(found.getMessage()).matches(".*(cannot be restored|was deleted).*"),
                found.getMessage());
    }
}
