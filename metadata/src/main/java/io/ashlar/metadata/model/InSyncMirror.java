package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;

/**
 * A member of an in-sync set, with the data that its server needs to detect whether the mirror was
 * rolled back to an older state.
 *
 * @param setVersion the version of the extent's in-sync set
 * @param flushed the position that the mirror must have reached
 */
public record InSyncMirror(
        MirrorId mirror, VolumeId volume, long setVersion, FlushedPosition flushed) {}
