package io.ashlar.metadata.model;

import java.util.Optional;

/**
 * The lease that entitles one server process to coordinate a volume.
 *
 * @param epoch the number of the latest grant; 0 if the lease was never granted
 * @param holder the lease holder; empty after a release
 */
public record Lease(long epoch, Optional<Holder> holder) {

    /** The lease of a new volume. */
    public static final Lease NEVER = new Lease(0, Optional.empty());
}
