package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.OriginCopy;
import io.ashlar.metadata.model.VolumeView;
import java.util.OptionalLong;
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

    /** Whether the metadata group has asked for the copy in this epoch. */
    private boolean requested;

    CloneParent(OriginSource origin) {
        this.origin = origin;
    }

    OriginSource origin() {
        return origin;
    }

    /** Whether the origin still has to be located or copied. */
    boolean busy() {
        return !over && (!origin.found() || mustCopy());
    }

    private boolean mustCopy() {
        return origin.toCopy() || (requested && origin.found());
    }

    /** Applies the clone's current rows. A copy that has been requested is not cancelled. */
    void replanned(VolumeView view) {
        requested |= view.copiesOrigin();
    }

    /** The number of blocks that the copy has counted and not copied yet. */
    long blocksToCopy() {
        return over || copy == null ? 0 : copy.blocksToCopy();
    }

    /** The first page that the copy could not read. */
    OptionalLong unreadablePage() {
        return over || copy == null ? OptionalLong.empty() : copy.unreadablePage();
    }

    /** Advances the copy if one is due. {@code begin} creates it on first use. */
    void tick(Supplier<OriginCopy> begin) {
        if (over || !mustCopy()) {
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
        if (copy != null) {
            copy.stop();
        }
        origin.close();
    }
}
