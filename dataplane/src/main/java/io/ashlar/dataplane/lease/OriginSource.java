package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.BlockSource;

/** The snapshot from which a clone inherits, open for one epoch. On the clone's loop. */
public interface OriginSource extends BlockSource, AutoCloseable {

    /** Asks again what has become of it. */
    void look();

    /** Whether it is known where it is. */
    boolean found();

    /** Whether the clone should copy it: it is to go, or too many stand behind it. */
    boolean toCopy();

    /** Reads that wait get no answer. */
    @Override
    void close();
}
