package io.ashlar.ops.backup.store;

import static io.ashlar.ops.testing.Failures.failureMessage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.ops.backup.BackupRestore;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnrecordedRestoreTest {
    @Test
    void aRestoreThatCannotBeRecordedIsRefusedAndLeavesNoVolume() {
        ModelBackups model = new ModelBackups();
        model.create("monday");
        MemoryCluster catalog = MemoryCluster.withTwoVolumes();
        Map<VolumeId, String> before = catalog.volumePages().all(false).names();
        FaultyClient cluster = new FaultyClient(catalog);
        cluster.on(Command.StartRewrite.class).refuse(ErrorCode.WRONG_VERSION, "peer m3");

        String message =
                failureMessage(
                        () -> model.beginRestore(cluster, "monday", "new", Optional.empty()));

        assertTrue(message.contains("has not begun, because it cannot be recorded"), message);
        assertEquals(before, catalog.volumePages().all(false).names());
    }

    @Test
    void aRestoreReportsTheDataThatTheVolumeLacked(@TempDir Path directory) {
        ModelBackups model = new ModelBackups();
        ModelVolume.Snapshot snapshot = model.snapshot("monday");
        snapshot.labels = Map.of(MissingData.LABEL, "4096+8192");
        model.backups().create(snapshot, "monday", false, _ -> {});
        Progress silent =
                new Progress() {
                    @Override
                    public void show(double fraction, long bytes) {}

                    @Override
                    public void end() {}
                };
        BackupRestore restore =
                model.restore(MemoryCluster.withTwoVolumes(), "monday", () -> silent);

        assertEquals(
                List.of(new MissingData.Range(4096, 8192)),
                restore.toFile(directory.resolve("image"), false).skipped());
    }
}
