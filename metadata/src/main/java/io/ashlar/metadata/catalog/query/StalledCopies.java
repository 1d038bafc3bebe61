package io.ashlar.metadata.catalog.query;

import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.VolumeNames;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.StalledCopy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Describes the copies that the leader has found to be stalled, one for each volume. */
final class StalledCopies {
    private StalledCopies() {}

    /** Returns the problems, sorted by volume name. It omits copies that have ended since. */
    static List<Problem> find(TablesView tables, LeaderView leader) {
        return leader.reports().values().stream()
                .flatMap(report -> report.load().stalled().stream())
                .flatMap(copy ->
                        tables
                                .volumes()
                                .get(copy.volume())
                                .flatMap(volume -> describe(tables, volume, copy))
                                .stream())
                .sorted(Comparator.comparing(Problem::subject))
                .toList();
    }

    private static Optional<Problem> describe(
            TablesView tables, VolumeRow volume, StalledCopy copy) {
        String name = VolumeNames.of(tables, volume);
        Optional<String> message =
                copy.target().isPresent()
                        ? tables.locations()
                                .get(copy.target().get())
                                .flatMap(at -> ofMirror(tables, name, at))
                        : Optional.of(ofFlatten(name))
                                .filter(_ -> FlattenRule.mustCopy(tables, volume));
        return message.map(text -> new Problem(Problem.COPY_STALLED, name, text));
    }

    private static Optional<String> ofMirror(TablesView tables, String volume, LocationRow at) {
        ExtentRow row = tables.extents().get(at.extent()).orElseThrow();
        if (row.inSync().contains(at.mirror()) || row.retiring().contains(at.mirror())) {
            return Optional.empty();
        }
        return Optional.of(
                "the copy of volume '%s' to device %s of server '%s' has not advanced for %d minutes, and is still retried: check that disk and the server's log, or rebuild its mirrors elsewhere with 'ashlar server drain %s'"
                        .formatted(
                                volume,
                                tables.devices().get(at.device()).orElseThrow().path(),
                                at.server(),
                                StalledCopy.LIMIT.toMinutes(),
                                at.server()));
    }

    private static String ofFlatten(String volume) {
        return "the flatten of volume '%s' has not advanced for %d minutes, and is still retried: it needs a reachable parent and all its own mirrors in sync, so start the servers that 'ashlar server list' shows as down"
                .formatted(volume, StalledCopy.LIMIT.toMinutes());
    }
}
