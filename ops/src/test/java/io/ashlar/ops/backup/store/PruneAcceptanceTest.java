package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.BackupTask;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** {@code backup prune --no-wait} exits with 0 as soon as the pruning is accepted. */
class PruneAcceptanceTest {
    private final ModelBackups model = new ModelBackups(Optional.empty());
    private boolean accepted;

    @Test
    void aPruningIsAcceptedOnlyAfterItsChecks() {
        model.volume.write(0, 0, 1);
        model.create("monday");
        assertRefused(ErrorCode.INVALID, 0, Optional.empty());
        assertRefused(ErrorCode.WRONG_CLUSTER, 1, Optional.of("another"));
        model.store.write("db/backups/tuesday", new byte[1]);
        assertRefused(ErrorCode.CORRUPT, 1, Optional.empty());

        model.backups().delete("db", "tuesday");
        prune(1, Optional.empty());
        assertTrue(accepted);
    }

    private void assertRefused(ErrorCode code, int keep, Optional<String> cluster) {
        assertEquals(code, assertThrows(StorageException.class, () -> prune(keep, cluster)).code());
        assertFalse(accepted);
    }

    private void prune(int keep, Optional<String> cluster) {
        BackupTask.Keep retention = BackupTask.Keep.newest(keep);
        model.backups().prune("db", retention, cluster, false, () -> accepted = true);
    }
}
