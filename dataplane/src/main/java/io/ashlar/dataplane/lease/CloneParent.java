package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.OriginCopy;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a clone is served with beside its own mirrors: its origin, and the copy that lets it stand
 * alone once the origin is to go. On the volume's loop.
 */
final class CloneParent implements AutoCloseable {

    private final OriginSource origin;
    private @Nullable OriginCopy copy;
    private boolean over;

    CloneParent(OriginSource origin) {
        this.origin = origin;
    }

    OriginSource origin() {
        return origin;
    }

    /** Whether there is something to do that nobody has to ask for. */
    boolean busy() {
        return !over && (!origin.found() || origin.toCopy());
    }

    /** Learns whether it is to copy, unless it does. */
    void refresh() {
        if (!over && !origin.toCopy()) {
            origin.look();
        }
    }

    /** Copies, if it is to; {@code begin} makes the copy. */
    void tick(Supplier<OriginCopy> begin) {
        if (over || !origin.toCopy()) {
            return;
        }
        if (copy == null) {
            copy = begin.get();
        }
        copy.tick();
    }

    /** The volume has all of its own. */
    @Override
    public void close() {
        over = true;
        origin.close();
    }
}
