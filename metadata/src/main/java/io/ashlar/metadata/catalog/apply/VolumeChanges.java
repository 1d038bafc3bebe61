package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.EncryptionRule;
import io.ashlar.metadata.catalog.rules.QuotaRule;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.SettingsRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the events that create, grow or reconfigure a volume, or that change which client
 * machines may use it.
 */
final class VolumeChanges {
    private VolumeChanges() {}

    static Outcome created(Tables tables, Event.VolumeCreated e) {
        VolumeRow volume = e.volume();
        if (!tables.cluster().next().equals(e.expected())) {
            return new Stale("the id counters advanced to " + tables.cluster().next());
        }
        if (tables.names().get(volume.name()).isPresent()
                || tables.table(Schema.FORMER_NAMES).get(volume.name()).isPresent()
                || tables.requests().get(e.request()).isPresent()) {
            return new Stale("volume '" + volume.name() + "' was made meanwhile");
        }
        if (!Views.allDevicesExist(tables, e.locations())) {
            return new Stale("a device for volume '" + volume.name() + "' was removed meanwhile");
        }
        if (!volume.origin().map(from -> CloneReferences.canClone(tables, from)).orElse(true)) {
            return new Stale("the origin of volume '" + volume.name() + "' was deleted meanwhile");
        }
        if (EncryptionRule.forbids(tables, volume.policy())) {
            return new Stale("encryption was turned on meanwhile");
        }
        tables.put(Schema.REQUESTS, e.request(), volume.id());
        addName(tables, volume.name(), volume);
        add(tables, volume, e.extents(), e.locations());
        CloneReferences.acquire(tables, volume.origin());
        return new Applied(new Answer.Volume(Views.ofNew(tables, volume.id())));
    }

    static Outcome encryptionConfigured(Tables tables, Event.EncryptionConfigured e) {
        if (EncryptionRule.row(tables).next().version() != e.row().version()) {
            return new Stale("the cluster's master keys were changed meanwhile");
        }
        tables.put(Schema.ENCRYPTION, EncryptionRow.KEY, e.row());
        return Outcome.DONE;
    }

    static Outcome requestsExpired(Tables tables, Event.RequestsExpired e) {
        e.requests().forEach(tables.table(Schema.REQUESTS)::remove);
        return Outcome.DONE;
    }

    /** Writes the rows of a new volume, except its name, and advances the id counters. */
    static void add(
            Tables tables, VolumeRow volume, List<ExtentRow> extents, List<LocationRow> locations) {
        tables.putCluster(
                tables.cluster()
                        .withNext(tables.cluster().next().after(extents.size(), locations.size())));
        tables.put(Schema.VOLUMES, volume.id(), volume);
        put(tables, volume, extents, locations);
    }

    private static void put(
            Tables tables, VolumeRow volume, List<ExtentRow> extents, List<LocationRow> locations) {
        extents.forEach(extent -> tables.put(Schema.EXTENTS, extent.id(), extent));
        for (LocationRow location : locations) {
            int index = tables.extents().require(location.extent()).index();
            MirrorChanges.add(tables, location, volume.extentSize(index));
        }
    }

    static Outcome grown(Tables tables, Event.VolumeGrown e) {
        Optional<VolumeRow> row =
                tables.volumes()
                        .get(e.volume())
                        .filter(v -> v.live() && v.sizeBytes() == e.expectedBytes());
        if (row.isEmpty()
                || !tables.cluster().next().equals(e.expected())
                || !Views.allDevicesExist(tables, e.locations())) {
            return new Stale(
                    "volume " + e.volume() + ", the id counters or one of its devices changed");
        }
        VolumeRow before = row.get();
        VolumeRow volume =
                before.grown(e.sizeBytes(), e.extents().stream().map(ExtentRow::id).toList());
        QuotaRule.charge(tables, volume.name(), e.sizeBytes() - e.expectedBytes(), 0);
        int last = before.extents().size() - 1;
        long more = volume.extentSize(last) - before.extentSize(last);
        for (MirrorId mirror : tables.extents().require(before.extents().get(last)).mirrors()) {
            DeviceId device = tables.locations().require(mirror).device();
            tables.put(Schema.USAGE, device, tables.usage().require(device).grown(more));
        }
        tables.putCluster(
                tables.cluster()
                        .withNext(e.expected().after(e.extents().size(), e.locations().size())));
        tables.put(Schema.VOLUMES, volume.id(), volume);
        put(tables, volume, e.extents(), e.locations());
        return new Applied(Views.answer(tables, volume.id()));
    }

    static Outcome published(Tables tables, Event.VolumePublished e) {
        Optional<VolumeRow> row =
                tables.volumes()
                        .get(e.volume())
                        .filter(VolumeRow::live)
                        .filter(v -> v.publications().changes() == e.next().changes() - 1);
        if (row.isEmpty()) {
            return new Stale("volume " + e.volume() + " is gone, or was published meanwhile");
        }
        LossReports.published(tables, row.get(), e.next());
        tables.put(Schema.VOLUMES, e.volume(), row.get().published(e.next()));
        return new Applied(Views.answer(tables, e.volume()));
    }

    static Outcome configured(Tables tables, Event.VolumeConfigured e) {
        boolean onlyKey = e.next().withKey(e.expected().key()).equals(e.expected());
        Optional<VolumeRow> row =
                tables.volumes()
                        .get(e.volume())
                        .filter(v -> v.recoverable() ? onlyKey : Views.hasName(tables, v))
                        .filter(v -> v.policy().equals(e.expected()));
        if (row.isEmpty()) {
            return new Stale("volume " + e.volume() + " is gone, or was changed meanwhile");
        }
        tables.put(Schema.VOLUMES, e.volume(), row.get().withPolicy(e.next()));
        return new Applied(Views.answer(tables, e.volume()));
    }

    /** Removes a volume's rows. Its servers then delete its mirrors. */
    static void remove(Tables tables, VolumeRow volume) {
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().require(id);
            for (MirrorId mirror : extent.mirrors()) {
                MirrorChanges.remove(tables, mirror, volume.extentSize(extent.index()));
            }
            tables.remove(Schema.EXTENTS, id);
            IdleChanges.forget(tables, id);
        }
        IdentityChanges.remove(tables, volume.id());
        putSettings(tables, volume.id(), Map.of());
        tables.remove(Schema.REWRITE_CHANGES, volume.id());
        tables.remove(Schema.VOLUMES, volume.id());
    }

    /** Gives a name to a volume, and charges it to the quotas that cover the name. */
    static void addName(Tables tables, String name, VolumeRow volume) {
        tables.put(Schema.NAMES, name, volume.id());
        QuotaRule.charge(tables, name, volume.sizeBytes(), 1);
    }

    static void removeName(Tables tables, VolumeRow volume) {
        tables.remove(Schema.NAMES, volume.name());
        QuotaRule.charge(tables, volume.name(), -volume.sizeBytes(), -1);
    }

    /** Takes an id from the counter that volumes share with snapshots, schedules and tokens. */
    static long allocateId(Tables tables) {
        Counters next = tables.cluster().next();
        tables.putCluster(tables.cluster().withNext(next.afterSnapshots(1)));
        return next.nextVolume();
    }

    static Outcome createdWithSettings(Tables tables, Event.CreatedWithSettings e) {
        Outcome result = created(tables, e.creation());
        if (result instanceof Applied) {
            putSettings(tables, e.creation().volume().id(), e.settings());
        }
        return result;
    }

    static Outcome settingsChanged(Tables tables, Event.VolumeSettingsChanged e) {
        VolumeId id = e.policy().volume();
        Optional<VolumeRow> volume =
                tables.volumes()
                        .get(id)
                        .filter(VolumeRow::live)
                        .filter(row -> row.policy().equals(e.policy().expected()))
                        .filter(row -> row.labels().equals(e.labels().expected()));
        if (volume.isEmpty() || !SettingsRule.stored(tables, id).equals(e.expected())) {
            return new Stale("volume " + id + " is gone, or was changed meanwhile");
        }
        tables.put(
                Schema.VOLUMES,
                id,
                volume.get().withPolicy(e.policy().next()).withLabels(e.labels().next()));
        putSettings(tables, id, e.next());
        SettingsRule.changed(tables);
        return new Applied(Views.answer(tables, id));
    }

    static void putSettings(Tables tables, VolumeId volume, Map<String, String> settings) {
        if (!settings.isEmpty()) {
            tables.put(Schema.VOLUME_SETTINGS, volume, new SettingsRow(volume, settings));
        } else if (!SettingsRule.stored(tables, volume).isEmpty()) {
            tables.remove(Schema.VOLUME_SETTINGS, volume);
        }
    }
}
