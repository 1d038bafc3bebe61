package io.ashlar.metadata.catalog.health;

import io.ashlar.common.config.ShellWord;
import io.ashlar.common.id.ExtentId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.StalledCopy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Describes the copies that the leader has found to be stalled, one for each volume. */
final class StalledCopies {
    private StalledCopies() {}

    /** Returns the problems, sorted by volume name. It omits copies that have ended since. */
    static List<Problem> find(TablesView tables, LeaderView leader) {
        return leader.findings().stalled().stream()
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
        String name = Views.reference(tables, volume);
        Optional<Advice> message =
                copy.target().isPresent()
                        ? tables.locations()
                                .get(copy.target().get())
                                .flatMap(at -> ofMirror(tables, name, at))
                        : Optional.of(volume)
                                .filter(_ -> FlattenRule.mustCopy(tables, volume))
                                .map(_ -> Advice.of(ofFlatten(tables, volume, name)));
        return message.map(text -> ProblemKind.COPY_STALLED.of(name, text));
    }

    private static Optional<Advice> ofMirror(TablesView tables, String volume, LocationRow at) {
        ExtentRow row = tables.extents().require(at.extent());
        if (row.inSync().contains(at.mirror()) || row.retiring().contains(at.mirror())) {
            return Optional.empty();
        }
        return Optional.of(
                Advice.of(
                        "the copy of volume '%s' to device %s of server '%s' has not advanced for %s minutes, and is still retried: check that disk and the server's log, or rebuild its mirrors elsewhere with %s",
                        volume,
                        tables.devices().require(at.device()).path(),
                        at.server(),
                        StalledCopy.LIMIT.toMinutes(),
                        Action.DRAIN_SERVER.on(at.server())));
    }

    private static String ofFlatten(TablesView tables, VolumeRow volume, String name) {
        List<String> steps =
                extentsToFlatten(tables, volume).stream()
                        .flatMap(id -> tables.extents().require(id).mirrors().stream())
                        .filter(mirror -> !Availability.isOnline(tables, mirror))
                        .map(mirror -> stepToReach(tables, Views.device(tables, mirror)))
                        .distinct()
                        .sorted()
                        .toList();
        return "the %s of volume '%s' has not advanced for %s minutes, and is still retried: it needs a reachable %s and %s in sync, so %s"
                .formatted(
                        volume.hasSource() ? "copy" : "flatten",
                        name,
                        StalledCopy.LIMIT.toMinutes(),
                        volume.hasSource() ? "source" : "parent",
                        FlattenRule.endsWithMinimumCopies(tables, volume)
                                ? "its minimum number of copies"
                                : "all its own mirrors",
                        steps.isEmpty()
                                ? "check the log of "
                                        + volume.lease()
                                                .holder()
                                                .map(holder -> holder.server().name())
                                                .orElse("each server with one of its mirrors")
                                : String.join(", and ", steps));
    }

    /** Returns the extents of a clone and of its ancestors. */
    private static List<ExtentId> extentsToFlatten(TablesView tables, VolumeRow volume) {
        List<ExtentId> extents = new ArrayList<>(volume.extents());
        Optional<Origin> parent = volume.parent();
        while (parent.isPresent()) {
            SnapshotRow snapshot = tables.snapshots().require(parent.get().key());
            snapshot.cuts().forEach(cut -> extents.add(cut.extent()));
            parent = snapshot.origin();
        }
        return extents;
    }

    private static String stepToReach(TablesView tables, DeviceRow device) {
        return tables.servers().require(device.server()).state() == ServerState.ALIVE
                ? "repair or replace device %s of %s"
                        .formatted(ShellWord.of(device.path()), device.server())
                : "restart " + device.server();
    }
}
