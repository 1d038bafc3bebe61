package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.RenameRule;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Applies the events that change a volume's name or labels. */
final class NamingChanges {
    private NamingChanges() {}

    static Outcome renamed(Tables tables, Event.VolumeRenamed e) {
        return rename(tables, e, volume -> RenameRule.user(tables, volume).isPresent());
    }

    static Outcome renamed(Tables tables, Event.ReplicaRenamed e) {
        return rename(
                tables,
                new Event.VolumeRenamed(e.volume(), e.from(), e.to(), true),
                volume -> !ReplicationRule.isBetweenTransfers(tables, volume.id()));
    }

    private static Outcome rename(
            Tables tables, Event.VolumeRenamed e, Predicate<VolumeRow> inUse) {
        Optional<VolumeRow> row =
                tables.volumes().get(e.volume()).filter(v -> v.live() && v.name().equals(e.from()));
        if (row.isEmpty() || RenameRule.isTaken(tables, e.to(), e.volume())) {
            return new Stale("volume " + e.volume() + " or the name '" + e.to() + "' changed");
        }
        VolumeRow volume = row.get();
        if (e.release() && inUse.test(volume)) {
            return new Stale("volume " + e.volume() + " is in use");
        }
        List<String> former = e.release() ? List.of() : RenameRule.formerNames(volume, e.to());
        if (former.size() > RenameRule.MAX_FORMER_NAMES) {
            return new Stale("volume " + e.volume() + " has too many former names");
        }
        VolumeChanges.removeName(tables, volume);
        VolumeChanges.addName(tables, e.to(), volume);
        return put(tables, volume.withNames(e.to(), former).asOutgrown());
    }

    static Outcome labelled(Tables tables, Event.VolumeLabelled e) {
        return tables.volumes()
                .get(e.volume())
                .filter(v -> v.live() && v.labels().equals(e.expected()))
                .map(v -> {
                    if (VolumeCompression.of(e.expected()) != VolumeCompression.of(e.next())) {
                        SettingsRule.changed(tables);
                    }
                    return put(tables, v.withLabels(e.next()));
                })
                .orElseGet(() ->
                        new Stale("volume " + e.volume() + " is gone, or was labelled meanwhile"));
    }

    private static Outcome put(Tables tables, VolumeRow volume) {
        tables.put(Schema.VOLUMES, volume.id(), volume);
        return new Applied(Views.answer(tables, volume.id()));
    }
}
