package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.table.TablesView;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Validates any number of a volume's settings, and turns them into one log event. */
final class SettingsPlans {
    private SettingsPlans() {}

    static Plan change(TablesView tables, LeaderView leader, Command.ChangeSettings c) {
        VolumeRow volume = Views.named(tables, c.volume());
        VolumeId id = volume.id();
        VolumeSettings given = parse(c.settings());
        VolumePolicy policy =
                PolicyPlans.withDeferral(
                        tables, volume, checked(() -> given.applyTo(volume.policy())));
        Map<String, String> labels =
                !given.toLabels().isEmpty()
                                && NamingPlans.label(tables, labelChange(c))
                                        instanceof Proposed(Event.VolumeLabelled e)
                        ? e.next()
                        : volume.labels();
        Plan configured =
                PolicyPlans.configure(
                        tables, leader, new Command.ConfigureVolume(id, volume.policy(), policy));
        Map<String, String> before = SettingsRule.stored(tables, id);
        Map<String, String> next = stored(VolumeSettings.parse(before), given);
        if (configured instanceof Answered
                && labels.equals(volume.labels())
                && next.equals(before)) {
            return configured;
        }
        return new Proposed(
                new Event.VolumeSettingsChanged(
                        new Event.VolumeConfigured(id, volume.policy(), policy),
                        new Event.VolumeLabelled(id, volume.labels(), labels),
                        before,
                        next));
    }

    static Command.SetLabels labelChange(Command.ChangeSettings c) {
        return new Command.SetLabels(c.volume(), parse(c.settings()).toLabels(), Set.of());
    }

    /** Adds a row of settings to the creation of a volume, if it needs one. */
    static Plan addTo(Plan creation, VolumeSettings settings) {
        if (!(creation instanceof Proposed(Event.VolumeCreated created))) {
            return creation;
        }
        Map<String, String> stored = stored(VolumeSettings.NONE, settings);
        return stored.isEmpty()
                ? creation
                : new Proposed(new Event.CreatedWithSettings(created, stored));
    }

    private static Map<String, String> stored(VolumeSettings before, VolumeSettings given) {
        return before.with(given)
                .in(VolumeSetting.Storage.TABLE)
                .differingFrom(VolumeSettings.DEFAULTS)
                .toText();
    }

    /** Refuses a setting of a later version, instead of ignoring it. */
    static VolumeSettings parse(Map<String, String> given) {
        for (String key : given.keySet()) {
            if (VolumeSetting.withKey(key).isEmpty()) {
                throw new Refusal(
                        ErrorCode.WRONG_VERSION,
                        "the metadata group runs a version without the setting '%s': upgrade it"
                                .formatted(Utf8.oneLine(key, 40)));
            }
        }
        return checked(() -> VolumeSettings.parse(given));
    }

    private static <T> T checked(Supplier<T> value) {
        try {
            return value.get();
        } catch (StorageException e) {
            throw new Refusal(e.code(), String.valueOf(e.getMessage()));
        }
    }
}
