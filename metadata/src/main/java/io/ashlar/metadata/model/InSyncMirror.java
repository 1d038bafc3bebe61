package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;

/**
 * A member of an in-sync set, with the data that its server needs to detect whether the mirror was
 * rolled back to an older state.
 *
 * @param setVersion the version of the extent's in-sync set
 * @param flushed the point in the extent's sequence of writes up to which the mirror is known to
 *     have flushed; if it has fewer writes, it was rolled back
 */
public record InSyncMirror(
        MirrorId mirror, VolumeId volume, long setVersion, FlushedPosition flushed) {}
