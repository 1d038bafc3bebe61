package io.ashlar.dataplane.volume;

import java.util.Optional;
import java.util.UUID;

/**
 * Identifies the multipath host to which a path belongs.
 *
 * @param id a digest of the host's name and of the id that it gave on this path. Some hosts give
 *     another id on each path
 * @param name a digest of the host's name alone, which every NVMe path has
 */
public record HostIdentity(UUID id, Optional<UUID> name) {

    /** Returns what the paths of one host have in common. */
    public UUID key() {
        return name.orElse(id);
    }

    @Override
    public String toString() {
        return key().toString();
    }
}
