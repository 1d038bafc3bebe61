package io.ashlar.metadata.model;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.VolumeId;

/**
 * Data that a resync or a flatten must copy, and that no reachable mirror can read. The copy is
 * retried, but cannot finish until the data is repaired or no longer needed.
 *
 * @param offset the start of a byte range of the volume that contains an unreadable block
 * @param inherited whether the data belongs to the parent snapshot, so that only a flatten needs it
 */
public record UnreadableRange(VolumeId volume, long offset, long length, boolean inherited) {

    /** Describes the problem and its remedy. */
    public Problem problem(String volumeName, boolean hasSource) {
        if (inherited && hasSource) {
            return ProblemKind.UNREADABLE.of(
                    volumeName,
                    "the copy of volume '%s' cannot finish, because its source is damaged in the %s at offset %s: repair the source, overwrite that range, or see 'ashlar source skip-unreadable'"
                            .formatted(volumeName, new ByteSize(length), offset));
        }
        return ProblemKind.UNREADABLE.of(
                volumeName,
                "the %s of volume '%s' cannot finish, because no reachable mirror can read a block in the %s at offset %s: bring back any mirror that is down, or overwrite that range%s"
                        .formatted(
                                inherited ? "flatten" : "resync",
                                volumeName,
                                new ByteSize(length),
                                offset,
                                inherited ? "" : " and delete the snapshots that contain it"));
    }
}
