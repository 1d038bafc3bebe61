package io.ashlar.ops.action;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.report.RestoreReport;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A restore that can be run again after its process has died at any point. A label marks the new
 * volume from its creation until the restore is complete, so that a later attempt recognizes it.
 */
public final class RepeatableRestore {

    static final String RESTORING = "ashlar.io/restoring";
    static final String RESTORED_BY = "ashlar.io/restored-by";

    /** The snapshot also protects what anyone wrote to a partly restored volume. */
    private static final OverwritePolicy GUARDED = new OverwritePolicy(false, true);

    private final ClusterAccess cluster;
    private final BackupRestore restore;
    private final String id;

    /** All attempts at one restore have the same {@code id}. */
    public RepeatableRestore(ClusterAccess cluster, BackupRestore restore, UUID id) {
        this.cluster = cluster;
        this.restore = restore;
        this.id = id.toString();
    }

    /** Restores to a volume, and returns the snapshot that keeps its earlier content, if any. */
    public Optional<String> run(String name, boolean overwrite, VolumePolicy policy) {
        Map<String, String> before = labels(name);
        if (id.equals(before.get(RESTORED_BY))) {
            return Optional.empty();
        }
        boolean mayOverwrite = overwrite || id.equals(before.get(RESTORING));
        RestoreReport report =
                restore.toVolume(
                        name,
                        Optional.of(GUARDED).filter(_ -> mayOverwrite),
                        policy,
                        Optional.empty(),
                        Map.of(RESTORING, id));
        if (labels(name).containsKey(RESTORING)) {
            cluster.submit(
                    new Command.SetLabels(name, Map.of(RESTORED_BY, id), Set.of(RESTORING)),
                    Answer.Volume.class);
        }
        return report.transfer().before();
    }

    private Map<String, String> labels(String name) {
        return cluster.findVolume(name).map(VolumeRow::labels).orElse(Map.of());
    }
}
