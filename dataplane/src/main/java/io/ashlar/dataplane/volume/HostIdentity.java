package io.ashlar.dataplane.volume;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Identifies the multipath host to which a path belongs. Two paths belong to one host if they have
 * a key in common.
 *
 * @param id a digest of the host's name and of the id that it gave on this path. Some hosts give
 *     another id on each path. Servers with wire version 6 know only this key
 * @param name a digest of the host's name alone; empty for a path through such a server
 */
public record HostIdentity(UUID id, Optional<UUID> name) {

    public List<UUID> keys() {
        return name.map(key -> List.of(id, key)).orElse(List.of(id));
    }

    @Override
    public String toString() {
        return name.orElse(id).toString();
    }
}
