package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;

/** A mirror that exists on a device, although the tables no longer list it. */
public record UnlistedMirror(MirrorId mirror, VolumeId volume, ExtentId extent, DeviceId device) {

    /** The maximum number of mirrors in one query. */
    public static final int MAX_PER_QUERY = 1000;
}
