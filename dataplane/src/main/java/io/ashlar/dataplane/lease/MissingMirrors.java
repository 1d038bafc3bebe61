package io.ashlar.dataplane.lease;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Explains to a client why a volume cannot be served. It builds the part of the error message that
 * names the unavailable servers that the volume needs.
 */
final class MissingMirrors {

    private MissingMirrors() {}

    /**
     * Describes the unavailable servers according to the metadata. The result is empty if every
     * extent has an in-sync mirror on a live server.
     */
    static Optional<String> of(VolumeView view) {
        return lost(
                inSync(view.extents(), view.locations()),
                server -> {
                    ServerRow row = view.servers().get(server);
                    return row != null && row.alive();
                });
    }

    /** Describes what the takeover of these extents waits for, based on the coordinator's links. */
    static String ofTakeover(
            List<ExtentRow> extents,
            Map<MirrorId, LocationRow> locations,
            Predicate<ServerId> linked) {
        List<List<ServerId>> sets = inSync(extents, locations);
        List<ServerId> all = sets.stream().flatMap(List::stream).toList();
        List<ServerId> down = all.stream().filter(linked.negate()).toList();
        return lost(sets, linked)
                .orElseGet(() ->
                        "the takeover waits for the in-sync mirrors on %s, or for the metadata group"
                                .formatted(names((down.isEmpty() ? all : down).stream())));
    }

    private static Optional<String> lost(List<List<ServerId>> sets, Predicate<ServerId> up) {
        String names =
                names(
                        sets.stream()
                                .filter(set -> set.stream().noneMatch(up))
                                .flatMap(List::stream));
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "its latest writes are only on %s, which cannot be reached; see 'ashlar explain'"
                                .formatted(names));
    }

    private static List<List<ServerId>> inSync(
            List<ExtentRow> extents, Map<MirrorId, LocationRow> locations) {
        return extents.stream()
                .map(extent ->
                        extent.inSync().stream()
                                .map(mirror ->
                                        Objects.requireNonNull(locations.get(mirror)).server())
                                .toList())
                .toList();
    }

    private static String names(Stream<ServerId> servers) {
        return servers.map(server -> "server '" + server + "'")
                .distinct()
                .sorted()
                .collect(Collectors.joining(" and "));
    }
}
