package io.ashlar.dataplane.store.log.write;

import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.util.function.IntSupplier;

/**
 * The space under the log. The file system may have less left than the device was promised, for
 * others use it too. So space is taken from it ahead of the log; when there is none to take, the
 * device is as large as what it has, and full like any other: changes on their way still find what
 * was taken, new ones are refused, and it grows again as soon as the file system has space (P8).
 */
public final class SpaceReservation {

    private final DeviceFile log;
    private final Segments segments;
    private final IntSupplier ahead;
    private int preallocated;
    private boolean scarce;

    /** Keeps space for {@code ahead} free segments, from the first call of {@link #extend} on. */
    public SpaceReservation(DeviceFile log, Segments segments, IntSupplier ahead) {
        this.log = log;
        this.segments = segments;
        this.ahead = ahead;
        // Some file systems, when full, refuse to set aside again what they have given already.
        long given = log.reserved() / segments.segmentBytes();
        this.preallocated = Math.clamp(given, segments.usedUpTo(), segments.planned());
    }

    /** The same between two of its calls: while space is scarce only those ask for more. */
    public void extendUnlessScarce() throws IOException {
        if (!scarce) {
            extend();
        }
    }

    /** To be called before the log goes on. Costs nothing while enough is taken. */
    public void extend() throws IOException {
        int before = preallocated;
        boolean refused = false;
        while (!refused && preallocated < segments.planned() && wantsMore(before)) {
            refused = !log.reserve(segments.start(preallocated), segments.segmentBytes());
            preallocated += refused ? 0 : 1;
        }
        if (refused || scarce) {
            segments.limit(refused ? preallocated : segments.planned());
            scarce = refused;
        }
    }

    /** Gives back all behind so many segments. The log is longer, and nothing there is in use. */
    public void truncateTo(int count) throws IOException {
        log.truncate(segments.start(count));
        preallocated = Math.min(preallocated, count);
        if (scarce) {
            segments.limit(preallocated);
        }
    }

    /** While space is scarce one is tried each time, else nobody would learn of its end. */
    private boolean wantsMore(int before) {
        int free = segments.free() - (segments.count() - preallocated);
        return free < ahead.getAsInt() || (scarce && preallocated == before);
    }
}
