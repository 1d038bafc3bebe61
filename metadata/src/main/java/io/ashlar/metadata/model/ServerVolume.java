package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;

/** The key of the index of leases by server. It sorts by server first. */
public record ServerVolume(ServerId server, VolumeId volume) {

    /** Returns the lowest key for a server. */
    public static ServerVolume first(ServerId server) {
        return new ServerVolume(server, new VolumeId(1));
    }

    /** Returns the highest key for a server. */
    public static ServerVolume last(ServerId server) {
        return new ServerVolume(server, new VolumeId(Long.MAX_VALUE));
    }
}
