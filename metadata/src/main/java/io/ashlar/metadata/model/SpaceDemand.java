package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import java.util.List;

/**
 * The part of a {@link ServerLoad} that describes the server's background work and devices that
 * need space.
 *
 * @param flattens at most {@link #MAX_FLATTENS} of the flattens that the server coordinates
 * @param refused at most {@link #MAX_REFUSED} of its mirrors whose resync has stopped for lack of
 *     space
 * @param fileSystemFull its devices that cannot grow to their capacity, because their file system
 *     is full
 * @param reserved at most {@link #MAX_RESERVED} of the reservations that its devices keep, the
 *     latest first
 */
public record SpaceDemand(
        List<Flatten> flattens,
        List<RefusedCopy> refused,
        List<DeviceId> fileSystemFull,
        List<MirrorReservation> reserved) {

    /** The maximum number of reservations in a report. */
    public static final int MAX_RESERVED = 64;

    /** The maximum number of flattens in a report. The others wait for their turn. */
    public static final int MAX_FLATTENS = 32;

    /** The maximum number of refused copies in a report. */
    public static final int MAX_REFUSED = 64;

    /** The demand of a server that reports none. */
    public static final SpaceDemand NONE = new SpaceDemand(List.of(), List.of());

    /**
     * A flatten that has counted its blocks.
     *
     * @param bytesByExtent the bytes that it has yet to copy into each extent
     * @param running whether the leader has granted it the space
     */
    public record Flatten(VolumeId volume, List<Long> bytesByExtent, boolean running) {

        /** Copies the list. */
        public Flatten {
            bytesByExtent = List.copyOf(bytesByExtent);
        }
    }

    /**
     * A mirror whose device refused the last page that a resync sent it.
     *
     * @param first whether the mirror is new, as opposed to catching up after an absence
     */
    public record RefusedCopy(MirrorId mirror, boolean first) {}

    /** Copies the lists. */
    public SpaceDemand {
        flattens = List.copyOf(flattens);
        refused = List.copyOf(refused);
        fileSystemFull = List.copyOf(fileSystemFull);
        reserved = List.copyOf(reserved);
    }

    /** Creates the demand of a server whose file systems have room. */
    public SpaceDemand(List<Flatten> flattens, List<RefusedCopy> refused) {
        this(flattens, refused, List.of(), List.of());
    }
}
