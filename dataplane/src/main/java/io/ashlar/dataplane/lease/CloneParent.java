package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.OriginCopy;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a clone's origin (parent) snapshot open for reading. When the clone must be flattened, it
 * runs the copy of the origin's blocks into the clone. Runs on the volume's loop.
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

    /** Whether the origin still has to be located or copied. */
    boolean busy() {
        return !over && (!origin.found() || origin.toCopy());
    }

    /** Checks whether the origin must be copied, unless that is already known. */
    void refresh() {
        if (!over && !origin.toCopy()) {
            origin.look();
        }
    }

    /** Advances the copy if one is due. {@code begin} creates it on first use. */
    void tick(Supplier<OriginCopy> begin) {
        if (over || !origin.toCopy()) {
            return;
        }
        if (copy == null) {
            copy = begin.get();
        }
        copy.tick();
    }

    /** Closes the origin, because the clone is flattened or the epoch has ended. */
    @Override
    public void close() {
        over = true;
        origin.close();
    }
}
