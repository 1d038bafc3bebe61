package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import java.util.Map;
import java.util.Set;

/**
 * What a server has found by comparing its mirrors with the tables.
 *
 * @param devices the devices that this process has checked for a rollback. Any rollback that it
 *     found on them is recorded
 * @param candidates the content of its mirrors that an override could promote, because their
 *     extents have no reachable in-sync mirror; at most {@link #MAX_CANDIDATES}
 */
public record MirrorCheck(Set<DeviceId> devices, Map<MirrorId, MirrorContent> candidates) {

    /** The maximum number of candidates in a report, which bounds the size of a heartbeat. */
    public static final int MAX_CANDIDATES = 16_384;

    /** Copies the collections. */
    public MirrorCheck {
        devices = Set.copyOf(devices);
        candidates = Map.copyOf(candidates);
    }
}
