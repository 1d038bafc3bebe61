package io.ashlar.dataplane.server.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.store.StoredGeneration;
import io.ashlar.metadata.model.DeviceGeneration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which states of a device's file count as a rollback (H34). */
final class DeviceGenerationsTest {
    private static final DeviceId DEVICE = new DeviceId(new UUID(1, 2));
    private static final StoredGeneration FIRST =
            StoredGeneration.NONE.next(DeviceGeneration.NONE, 11);
    private static final StoredGeneration SECOND = FIRST.next(FIRST.own(), 22);

    @Test
    void anOrdinaryRestartIsNoRollback() {
        assertFalse(FIRST.rolledBack());
        assertFalse(SECOND.rolledBack());
    }

    @Test
    void anImageFromBeforeTheLastStartIsRolledBack() {
        assertTrue(FIRST.next(SECOND.own(), 33).rolledBack());
        assertTrue(StoredGeneration.NONE.next(FIRST.own(), 33).rolledBack());
    }

    @Test
    void aRollbackIsRememberedUntilItIsReported() {
        StoredGeneration found = FIRST.next(SECOND.own(), 33);
        assertTrue(found.next(found.own(), 44).rolledBack());
        assertFalse(found.reported().next(found.own(), 44).rolledBack());
    }

    @Test
    void aRegistrationThatIsLostOrArrivesLateIsNoRollback() {
        StoredGeneration again = SECOND.next(FIRST.own(), 33);
        assertFalse(again.rolledBack());
        assertFalse(again.next(SECOND.own(), 44).rolledBack());
    }

    @Test
    void aCloneThatWasRefusedManyTimesDoesNotOvertakeTheOriginal() {
        StoredGeneration clone = FIRST;
        for (int attempt = 0; attempt < 5; attempt++) {
            clone = clone.next(FIRST.own(), 100 + attempt);
        }
        assertTrue(clone.next(SECOND.own(), 33).rolledBack());
    }

    @Test
    void tablesThatWereImportedOrRebuiltAreNoRollback() {
        StoredGeneration third = SECOND.next(SECOND.own(), 33);
        assertFalse(third.next(FIRST.own(), 44).rolledBack());
        assertFalse(third.next(DeviceGeneration.NONE, 44).rolledBack());
    }

    @Test
    void theFileKeepsItsFormat(@TempDir Path directory) throws IOException {
        GenerationFile file = new GenerationFile(directory, DEVICE);
        assertEquals(Optional.of(StoredGeneration.NONE), file.read());
        StoredGeneration stored = FIRST.next(SECOND.own(), -1);
        file.write(stored);
        assertEquals(
                DEVICE + " 2 0000000000000016 3 ffffffffffffffff rolled-back\n",
                Files.readString(directory.resolve("generation")));
        assertEquals(Optional.of(stored), file.read());
        Files.write(directory.resolve("generation"), new byte[] {-1, 0, 7});
        assertEquals(Optional.empty(), file.read());
    }
}
