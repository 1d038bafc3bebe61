package io.ashlar.ops.action;

import io.ashlar.common.id.SnapshotName;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.backup.Reversion;
import io.ashlar.ops.backup.SnapshotSource;
import io.ashlar.ops.report.RevertReport;
import java.util.Optional;
import java.util.function.Consumer;

/** Reverts a volume to one of its snapshots, and keeps a snapshot of its old content. */
public final class SnapshotRevert {
    private final ClusterAccess cluster;
    private final Consumer<String> warnings;

    public SnapshotRevert(ClusterAccess cluster, Consumer<String> warnings) {
        this.cluster = cluster;
        this.warnings = warnings;
    }

    /** Reverts the volume. With {@code force}, it does not wait for clients to detach. */
    public RevertReport run(SnapshotName name, boolean force) {
        VolumeExports snapshots = new VolumeExports(cluster);
        SnapshotSource before = snapshots.source(name.toString());
        OverwriteGuard guard =
                new OverwriteGuard(
                        cluster,
                        cluster.volume(name.volume(), before.snapshot().volume()).volume(),
                        warnings);
        guard.requireUnpublished();
        if (!force) {
            guard.awaitUnused();
        }
        SnapshotName saved = guard.keepSnapshot("revert");
        try (BulkClient volume = snapshots.attach(name.volume(), before.snapshot().volume())) {
            long bytes = Reversion.run(snapshots.source(saved.toString()), before, volume);
            return new RevertReport(name.toString(), bytes, saved.toString());
        } catch (RuntimeException | OutOfMemoryError e) {
            throw guard.partial(e, "reverted", Optional.of(saved));
        }
    }
}
