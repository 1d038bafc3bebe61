package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A consistent view of one volume's metadata: its rows from all tables, read at one log index.
 *
 * @param volume the volume's row
 * @param extents the rows of its extents, in order
 * @param locations the location of every mirror of every extent
 * @param servers the servers that the locations and the lease refer to
 * @param snapshots its snapshots in the order of their creation, including deleted ones that are
 *     kept for clones
 * @param originCuts for each extent of the parent snapshot, the point in the sequence of writes at
 *     which that snapshot was taken. The parent is the snapshot that this volume was cloned from,
 *     and is included while the volume or one of its snapshots refers to it. The list is empty if
 *     there is no parent
 * @param copiesOrigin whether the volume is a clone that must copy its parent's data
 */
public record VolumeView(
        VolumeRow volume,
        List<ExtentRow> extents,
        Map<MirrorId, LocationRow> locations,
        Map<ServerId, ServerRow> servers,
        List<SnapshotRow> snapshots,
        List<ExtentCut> originCuts,
        boolean copiesOrigin) {

    /** Copies the collections. */
    public VolumeView {
        extents = List.copyOf(extents);
        locations = Map.copyOf(locations);
        servers = Map.copyOf(servers);
        snapshots = List.copyOf(snapshots);
        originCuts = List.copyOf(originCuts);
    }

    /** Returns the location of one of its mirrors. */
    public LocationRow location(MirrorId mirror) {
        return Objects.requireNonNull(locations.get(mirror), "a mirror without a location");
    }

    /** Returns the server of one of its mirrors. */
    public ServerRow serverOf(MirrorId mirror) {
        return Objects.requireNonNull(servers.get(location(mirror).server()));
    }

    /** Whether the lease is held by a process that still has its metadata session. */
    public boolean hasLiveHolder() {
        return volume.lease().holder().filter(this::isAlive).isPresent();
    }

    private boolean isAlive(Holder holder) {
        ServerRow server = servers.get(holder.server());
        return server != null && server.alive() && server.nonce() == holder.nonce();
    }

    /** Returns the snapshots that are not deleted. */
    public List<SnapshotRow> namedSnapshots() {
        return snapshots.stream().filter(row -> !row.deleted()).toList();
    }
}
