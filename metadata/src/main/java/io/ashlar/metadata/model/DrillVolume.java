package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.util.List;
import java.util.UUID;

/**
 * The temporary volume of a restore drill. It has one mirror. It is not in the table of names, so
 * no list shows it, no quota counts it, and no command finds it by name. Only its export can be
 * looked up, under a random name that no user can give to a volume.
 *
 * @param reserved for each extent, the bytes that the restore writes
 */
public record DrillVolume(VolumeId id, List<Long> reserved) {

    /** The beginning of the name of every such volume. */
    public static final String PREFIX = "_drill-";

    /** Copies the list. */
    public DrillVolume {
        reserved = List.copyOf(reserved);
    }

    /** Returns the name of the volume that a request creates. */
    public static String name(UUID request) {
        return PREFIX + request;
    }

    /** Whether this is the name of a drill's volume. */
    public static boolean isName(String name) {
        return name.startsWith(PREFIX);
    }
}
