package io.ashlar.ops.backup;

import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.volume.OverwritePolicy;
import io.ashlar.ops.volume.RewriteRequest;
import io.ashlar.ops.volume.VolumeRewrite;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A restore that can be run again after its process has died at any point, with the same result. A
 * label marks a new volume from its creation until the restore is complete, so that a later attempt
 * recognizes it.
 */
public final class RepeatableRestore {

    static final String RESTORING = Labels.RESTORING;
    static final String RESTORED_BY = Labels.RESTORED_BY;

    /**
     * The snapshot also protects what anyone wrote to the new volume before its restore was
     * recorded.
     */
    private static final OverwritePolicy GUARDED = new OverwritePolicy(false, true);

    private final ClusterAccess cluster;
    private final BackupRestore restore;
    private final RewriteRequest request;

    /** All attempts at one restore have the same request. */
    public RepeatableRestore(ClusterAccess cluster, BackupRestore restore, RewriteRequest request) {
        this.cluster = cluster;
        this.restore = restore;
        this.request = request;
    }

    /** Restores to a volume, and returns the snapshot that keeps its earlier content, if any. */
    public Optional<String> run(String name, boolean overwrite, RestoreOptions options) {
        String id = request.id().toString();
        Optional<VolumeRow> existing = cluster.findVolume(name);
        Map<String, String> labels = existing.map(VolumeRow::labels).orElse(Map.of());
        Optional<String> kept;
        if (id.equals(labels.get(RESTORED_BY))
                || existing.filter(volume ->
                                new VolumeRewrite(cluster, volume, _ -> {}).hasEnded(request.id()))
                        .isPresent()) {
            existing.filter(volume ->
                            hasRestored(request.id(), volume) || isRestoring(request.id(), volume))
                    .ifPresent(volume -> restore.complete(volume, options));
            restore.releaseHold(request.id());
            kept =
                    request.keptSnapshot(RewriteSource.Kind.RESTORE, cluster.volume(name))
                            .map(SnapshotName::toString);
        } else {
            boolean mayOverwrite = overwrite || id.equals(labels.get(RESTORING));
            kept =
                    restore.toVolume(
                                    name,
                                    request,
                                    Optional.of(GUARDED).filter(_ -> mayOverwrite),
                                    options.withLabel(RESTORING, id))
                            .transfer()
                            .before();
        }
        VolumeRewrite.markRestored(cluster, name, request.id());
        return kept;
    }

    /**
     * Restores to a new volume for a claim, of at least {@code minimumBytes}. If an earlier attempt
     * has left a {@linkplain #isRestoring partly restored} volume, the caller must have deleted it.
     */
    public void create(String name, long minimumBytes, RestoreOptions options) {
        restore.toNewVolume(
                name, request, minimumBytes, options.withLabel(RESTORING, request.id().toString()));
        VolumeRewrite.markRestored(cluster, name, request.id());
    }

    /** Whether the request with this id has created the volume, and has not completed it. */
    public static boolean isRestoring(UUID request, VolumeRow volume) {
        return request.toString().equals(volume.labels().get(RESTORING));
    }

    /** Whether the request with this id has created the volume and completed it. */
    public static boolean hasRestored(UUID request, VolumeRow volume) {
        return request.toString().equals(volume.labels().get(RESTORED_BY));
    }
}
