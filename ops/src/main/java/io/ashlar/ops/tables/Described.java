package io.ashlar.ops.tables;

import static java.util.stream.Collectors.toMap;

import io.ashlar.ops.tables.Inventory.Found;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * When servers were described. One that ran after that holds more than its words tell, and nothing
 * in them can say so. Pure.
 *
 * @param daysBefore the last of all: how long, for each server of which it was days
 */
record Described(Map<String, Long> daysBefore) {

    static Described of(List<ServerWords> servers) {
        long last = servers.stream().mapToLong(ServerWords::atMillis).max().orElse(0);
        return new Described(
                servers.stream()
                        .filter(server -> days(last - server.atMillis()) > 0)
                        .collect(
                                toMap(
                                        ServerWords::server,
                                        server -> days(last - server.atMillis()))));
    }

    private static long days(long millis) {
        return Duration.ofMillis(millis).toDays();
    }

    /** Why a volume may have later writes than its servers told. */
    List<String> doubts(FoundVolume volume) {
        return volume.extents().stream()
                .flatMap(extent -> extent.mirrors().stream())
                .map(Found::server)
                .distinct()
                .filter(daysBefore::containsKey)
                .sorted()
                .map(server ->
                        "server '%s' was described %d days before the most recent description: any writes since then are not included"
                                .formatted(server, daysBefore.get(server)))
                .toList();
    }
}
