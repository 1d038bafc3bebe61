package io.ashlar.ops.tables;

import static java.util.stream.Collectors.toMap;

import io.ashlar.ops.tables.Inventory.Found;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Finds server descriptions (the output of {@code ashlar device describe}) that are at least a day
 * older than the newest one. Such a description may be outdated: if the server ran again
 * afterwards, the description lacks the later writes. Only its age can reveal that.
 *
 * @param daysBefore for each server name, the number of days by which its description predates the
 *     newest
 */
record DescriptionAges(Map<String, Long> daysBefore) {

    static DescriptionAges of(List<ServerWords> servers) {
        long last = servers.stream().mapToLong(ServerWords::atMillis).max().orElse(0);
        return new DescriptionAges(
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

    /** Warnings that a volume may have writes later than its servers' descriptions. */
    List<String> doubts(FoundVolume volume) {
        return volume.mirrors()
                .map(Found::server)
                .distinct()
                .filter(daysBefore::containsKey)
                .sorted()
                .map(server ->
                        "server '%s' was described %s days before the most recent description: any writes since then are not included"
                                .formatted(server, daysBefore.get(server)))
                .toList();
    }
}
