package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.BlockSource;

/** A clone's origin snapshot, open for one epoch. Runs on the clone's loop. */
public interface OriginSource extends BlockSource, AutoCloseable {

    /** Reads the origin's state from the metadata again. */
    void look();

    /** Whether the origin's mirrors have been located. */
    boolean found();

    /**
     * Whether the clone should copy it, because it is being deleted or the clone chain is too long.
     */
    boolean toCopy();

    /** Closes the origin. Pending reads get no reply. */
    @Override
    void close();
}
