package io.ashlar.dataplane.volume;

import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import java.util.List;
import java.util.Optional;

/**
 * Describes a volume or snapshot that a front end exports.
 *
 * @param name the export name
 * @param sizeBytes the size
 * @param id the volume's id, which distinguishes it from earlier volumes of the same name; empty
 *     for an export that does not belong to a cluster
 * @param earlier for a snapshot, the names of the volume's earlier snapshots, newest first
 * @param readOnly whether the export refuses changes, whatever the access rules say
 */
public record ExportInfo(
        String name,
        long sizeBytes,
        Optional<VolumeId> id,
        List<String> earlier,
        boolean readOnly) {

    /** Copies the list. */
    public ExportInfo {
        earlier = List.copyOf(earlier);
    }

    /** Describes a volume, or a snapshot without earlier ones. */
    public ExportInfo(String name, long sizeBytes, Optional<VolumeId> id) {
        this(name, sizeBytes, id, List.of(), false);
    }

    /** Describes an export without a volume id. */
    public ExportInfo(String name, long sizeBytes) {
        this(name, sizeBytes, Optional.empty());
    }

    /** Returns a read-only copy. */
    public ExportInfo asReadOnly() {
        return new ExportInfo(name, sizeBytes, id, earlier, true);
    }

    /** Whether the export can list its changes since this snapshot name or snapshot mark. */
    public boolean tellsChangesSince(String point) {
        return earlier.contains(point)
                || (SnapshotName.of(name).isPresent()
                        && SnapshotMark.parse(point).map(SnapshotMark::volume).equals(id));
    }
}
