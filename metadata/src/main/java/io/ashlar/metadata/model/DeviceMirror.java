package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;

/** The key of the index of mirrors by device. It sorts by device first. */
public record DeviceMirror(DeviceId device, MirrorId mirror) {

    /** Returns the lowest key for a device. */
    public static DeviceMirror first(DeviceId device) {
        return new DeviceMirror(device, new MirrorId(1));
    }

    /** Returns the highest key for a device. */
    public static DeviceMirror last(DeviceId device) {
        return new DeviceMirror(device, new MirrorId(Long.MAX_VALUE));
    }
}
