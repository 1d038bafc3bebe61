package io.ashlar.ops.snapshot;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.cluster.Heartbeats;
import java.util.function.Consumer;

/**
 * Deletes a snapshot. If a process that held it was killed just now, this waits until its
 * heartbeats have timed out.
 */
public record SnapshotDeletion(MetadataClient metadata) {

    public void run(SnapshotName name) {
        Heartbeats.outwait(() ->
                metadata.submit(
                        new Command.DeleteSnapshot(name.volume(), name.snapshot()),
                        Answer.Done.class));
    }

    /** Deletes a temporary snapshot, if it exists. A failure is only reported. */
    public void runOrReport(SnapshotName name, Consumer<String> failures) {
        try {
            run(name);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                failures.accept("%s; delete the snapshot '%s'".formatted(e.getMessage(), name));
            }
        }
    }
}
