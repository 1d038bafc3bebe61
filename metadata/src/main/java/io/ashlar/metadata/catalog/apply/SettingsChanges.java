package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.SettingsRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Map;
import java.util.Optional;

/** Applies the events that write a volume's row of settings. */
final class SettingsChanges {
    private SettingsChanges() {}

    static Outcome created(Tables tables, Event.CreatedWithSettings e) {
        Outcome result = VolumeChanges.created(tables, e.creation());
        if (result instanceof Applied) {
            put(tables, e.creation().volume().id(), e.settings());
        }
        return result;
    }

    static Outcome changed(Tables tables, Event.VolumeSettingsChanged e) {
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
        tables.volumes()
                .put(id, volume.get().withPolicy(e.policy().next()).withLabels(e.labels().next()));
        put(tables, id, e.next());
        SettingsRule.changed(tables);
        return new Applied(Views.answer(tables, id));
    }

    static void put(Tables tables, VolumeId volume, Map<String, String> settings) {
        if (!settings.isEmpty()) {
            tables.table(Schema.VOLUME_SETTINGS).put(volume, new SettingsRow(volume, settings));
        } else if (!SettingsRule.stored(tables, volume).isEmpty()) {
            tables.table(Schema.VOLUME_SETTINGS).remove(volume);
        }
    }
}
