package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.BlockSource;

/**
 * The snapshot or external source from which a clone reads the blocks that it has never changed. It
 * stays open until the clone's current epoch ends. Runs on the clone's loop.
 */
public interface OriginSource extends BlockSource, AutoCloseable {

    /** Whether the origin's mirrors have been located. */
    boolean found();

    /** Whether the chain of clones is so long that the clone should copy the origin's blocks. */
    boolean toCopy();

    /** Closes the origin. Pending reads get no reply. */
    @Override
    void close();
}
