package io.ashlar.ops.snapshot;

import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.cluster.Heartbeats;

/**
 * Deletes a snapshot. If a process that held it was killed just now, this waits until its
 * heartbeats have timed out.
 */
public final class SnapshotDeletion {

    private final MetadataClient metadata;

    public SnapshotDeletion(MetadataClient metadata) {
        this.metadata = metadata;
    }

    public void run(SnapshotName name) {
        Heartbeats.outwait(() ->
                metadata.submit(
                        new Command.DeleteSnapshot(name.volume(), name.snapshot()),
                        Answer.Done.class));
    }
}
