package io.ashlar.ops.tables;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.tables.ServerWords.DeviceWords;
import io.ashlar.ops.tables.ServerWords.MirrorWords;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * All mirrors that {@code ashlar device describe} found on a set of servers, with their locations.
 *
 * @param cluster the cluster that they belong to
 * @param volumes the mirrors by volume id
 */
record Inventory(UUID cluster, SortedMap<Long, List<Found>> volumes) {

    /** A mirror and its location. */
    record Found(MirrorWords mirror, String server, DeviceWords device) {

        @Override
        public String toString() {
            return "%s of server '%s'".formatted(device.path(), server);
        }
    }

    /**
     * Merges server descriptions.
     *
     * @throws StorageException {@code WRONG_CLUSTER} naming a server or device of another cluster,
     *     {@code INVALID} if there is no description, or a server, device or mirror occurs twice
     */
    static Inventory of(List<ServerWords> servers) {
        if (servers.isEmpty()) {
            throw StorageException.invalid("no server is described");
        }
        ServerWords first = servers.getFirst();
        Set<String> names = new HashSet<>();
        Map<UUID, String> devices = new HashMap<>();
        Map<Long, Found> mirrors = new HashMap<>();
        for (ServerWords server : servers) {
            checkCluster("server '%s'".formatted(server.server()), server.cluster(), first);
            if (!names.add(server.server())) {
                throw StorageException.invalid(
                        "server '%s' is described twice".formatted(server.server()));
            }
            for (DeviceWords device : server.devices()) {
                String place = "%s of server '%s'".formatted(device.path(), server.server());
                checkCluster("device " + place, device.cluster(), first);
                String other = devices.put(device.id(), place);
                if (other != null) {
                    throw StorageException.invalid(
                            "%s and %s are the same device, %s: one is a copy; describe the servers without it, and never start a server with it"
                                    .formatted(other, place, device.id()));
                }
                for (MirrorWords mirror : device.mirrors()) {
                    Found found = new Found(mirror, server.server(), device);
                    Found twin = mirrors.put(mirror.id(), found);
                    if (twin != null) {
                        throw StorageException.invalid(
                                "mirror %s of volume '%s' is on %s and on %s: describe the servers without the wrong device"
                                        .formatted(mirror.id(), mirror.volumeName(), twin, found));
                    }
                }
            }
        }
        return new Inventory(
                first.cluster(),
                mirrors.values().stream()
                        .collect(
                                groupingBy(
                                        found -> found.mirror().volume(), TreeMap::new, toList())));
    }

    List<Found> mirrors() {
        return volumes.values().stream().flatMap(List::stream).toList();
    }

    private static void checkCluster(String what, UUID cluster, ServerWords first) {
        if (!cluster.equals(first.cluster())) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    "%s belongs to cluster %s, and server '%s' to cluster %s: leave out the servers and devices of other clusters"
                            .formatted(what, cluster, first.server(), first.cluster()));
        }
    }
}
