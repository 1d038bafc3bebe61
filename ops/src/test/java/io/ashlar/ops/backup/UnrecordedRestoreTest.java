package io.ashlar.ops.backup;

import static io.ashlar.ops.testing.Failures.failureMessage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UnrecordedRestoreTest {
    @Test
    void aRestoreThatCannotBeRecordedIsRefusedAndLeavesNoVolume() {
        ModelBackups model = new ModelBackups();
        model.create("monday");
        MemoryCluster catalog = MemoryCluster.withTwoVolumes();
        Map<VolumeId, String> before = Answers.volumePages(catalog).all(false).names();
        FaultyClient cluster = new FaultyClient(catalog);
        cluster.on(Command.StartRewrite.class).refuse(ErrorCode.WRONG_VERSION, "peer m3");

        String message =
                failureMessage(
                        () -> model.beginRestore(cluster, "monday", "new", Optional.empty()));

        assertTrue(message.contains("has not begun, because it cannot be recorded"), message);
        assertEquals(before, Answers.volumePages(catalog).all(false).names());
    }
}
