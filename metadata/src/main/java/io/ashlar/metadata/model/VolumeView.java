package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import java.util.List;
import java.util.Map;

/**
 * Everything the tables say of one volume, read at one point of the log.
 *
 * @param volume its row
 * @param extents its rows of the table mirrors, in order
 * @param locations of every mirror of every extent
 * @param servers those that the locations and the lease name
 * @param snapshots of the volume, in the order in which they were asked for, those that are there
 *     for clones only included
 * @param originCuts the cuts of the snapshot from which the volume or its snapshots inherit, in
 *     extent order; empty if nothing inherits, or if the leader runs an earlier version
 */
public record VolumeView(
        VolumeRow volume,
        List<ExtentRow> extents,
        Map<MirrorId, LocationRow> locations,
        Map<ServerId, ServerRow> servers,
        List<SnapshotRow> snapshots,
        List<ExtentCut> originCuts) {

    /** Without the cuts of an origin. */
    public VolumeView(
            VolumeRow volume,
            List<ExtentRow> extents,
            Map<MirrorId, LocationRow> locations,
            Map<ServerId, ServerRow> servers,
            List<SnapshotRow> snapshots) {
        this(volume, extents, locations, servers, snapshots, List.of());
    }

    /** Of a volume without snapshots. */
    public VolumeView(
            VolumeRow volume,
            List<ExtentRow> extents,
            Map<MirrorId, LocationRow> locations,
            Map<ServerId, ServerRow> servers) {
        this(volume, extents, locations, servers, List.of());
    }

    /** Copies the collections. */
    public VolumeView {
        extents = List.copyOf(extents);
        locations = Map.copyOf(locations);
        servers = Map.copyOf(servers);
        snapshots = List.copyOf(snapshots);
        originCuts = List.copyOf(originCuts);
    }

    /** The snapshots that people know. */
    public List<SnapshotRow> namedSnapshots() {
        return snapshots.stream().filter(row -> !row.deleted()).toList();
    }
}
