package io.ashlar.ops.kubernetes.controller;

import csi.v1.Csi.CreateVolumeRequest;
import csi.v1.Csi.VolumeContentSource;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Identity;
import io.ashlar.ops.kubernetes.service.Names;
import io.ashlar.ops.kubernetes.service.Requests;
import java.util.Optional;

/**
 * Identifies what a volume was created from, so that a repeated CreateVolume is not answered with
 * other content. A source is given by its CSI id: {@code VOLUME} or {@code VOLUME@SNAPSHOT}.
 */
final class ContentSource {

    /** The label that records a clone's source, because a flattened clone has no parent. */
    static final String LABEL = Identity.DRIVER + "/source";

    private ContentSource() {}

    /** The id of a requested source; empty if none is requested. */
    static Optional<String> of(CreateVolumeRequest request) {
        if (!request.hasVolumeContentSource()) {
            return Optional.empty();
        }
        VolumeContentSource source = request.getVolumeContentSource();
        return switch (source.getTypeCase()) {
            case SNAPSHOT -> Optional.of(source.getSnapshot().getSnapshotId());
            case VOLUME -> Optional.of(source.getVolume().getVolumeId());
            case TYPE_NOT_SET -> throw Requests.invalid("'volume_content_source' is empty");
        };
    }

    /** The source of the clone {@code clone}, which is made from this snapshot. */
    static String id(String clone, SnapshotName parent) {
        return parent.snapshot().equals(Names.ofSource(clone))
                ? parent.volume()
                : parent.toString();
    }

    /** The source of an existing volume; empty if it was created without one. */
    static Optional<String> of(ClusterCalls cluster, VolumeRow volume) {
        return Optional.ofNullable(volume.labels().get(LABEL))
                .or(() ->
                        volume.parent()
                                .flatMap(origin -> parent(cluster, origin))
                                .map(parent -> id(volume.name(), parent)));
    }

    private static Optional<SnapshotName> parent(ClusterCalls cluster, Origin origin) {
        VolumeView parent = cluster.volume(origin.volume());
        return parent.snapshots().stream()
                .filter(row -> row.id().equals(origin.snapshot()))
                .map(row -> new SnapshotName(parent.volume().name(), row.name()))
                .findFirst();
    }
}
