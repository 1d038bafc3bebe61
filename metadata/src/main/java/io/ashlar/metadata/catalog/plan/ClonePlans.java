package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.EncryptionRule;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.table.TablesView;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Validates the commands that create a clone or detach it from its parent snapshot, and turns them
 * into log events.
 */
final class ClonePlans {
    /** The maximum depth of a clone chain. A read may have to visit every ancestor. */
    private static final int MAX_GENERATIONS = 16;

    private ClonePlans() {}

    static Plan clone(TablesView tables, LeaderView leader, Command.CloneSnapshot c) {
        VolumeSettings given = SettingsPlans.parse(c.settings());
        Optional<Plan> repeated = VolumePlans.repeated(tables, c.request(), c.name());
        if (repeated.isPresent()) {
            return repeated.get();
        }
        VolumeRow parent = Views.namedOrRetained(tables, c.volume());
        SnapshotRow snapshot = SnapshotPlans.snapshot(tables, parent, c.snapshot());
        if (!snapshot.taken()) {
            throw Refusal.conflict(
                    "snapshot '%s@%s' is not taken yet: try again in a moment"
                            .formatted(c.volume(), c.snapshot()));
        }
        long size = c.sizeBytes() == 0 ? snapshot.sizeBytes() : c.sizeBytes();
        if (size < snapshot.sizeBytes()) {
            throw Refusal.invalid(
                    "clone '%s' cannot have %s: snapshot '%s@%s' has %s, and a clone cannot be smaller"
                            .formatted(
                                    c.name(),
                                    new ByteSize(size),
                                    c.volume(),
                                    c.snapshot(),
                                    new ByteSize(snapshot.sizeBytes())));
        }
        int generation = 1 + snapshot.origin().map(Origin::generation).orElse(0);
        if (generation > MAX_GENERATIONS) {
            throw Refusal.conflict(
                    "snapshot '%s@%s' is at the end of a chain of %s clones: try again when they have copied their parents' data, or clone a newer snapshot"
                            .formatted(c.volume(), c.snapshot(), MAX_GENERATIONS));
        }
        Origin origin = new Origin(parent.id(), snapshot.id(), generation);
        // Encrypted blocks are inherited as they are, so the clone needs their key.
        VolumePolicy inherited = c.policy().withKey(parent.policy().key());
        VolumePolicy policy =
                inherited.key().isPresent()
                        ? inherited
                        : EncryptionRule.withKey(tables, leader, c.request(), inherited);
        VolumeSettings settings =
                SettingsRule.of(tables, parent)
                        .only(VolumeSetting::isInheritedByCopies)
                        .only(setting ->
                                setting != VolumeSetting.COMPRESSION || policy.key().isEmpty())
                        .with(given);
        Map<String, String> labels = new TreeMap<>(settings.only(settings::isSet).toLabels());
        labels.putAll(c.labels());
        String missing = MissingData.ofSnapshot(parent, Views.labels(tables, snapshot.key()));
        if (!missing.isEmpty()) {
            labels.put(MissingData.LABEL, missing);
        }

        Plan creation =
                VolumePlans.create(
                        tables,
                        leader,
                        new Command.CreateVolume(
                                c.request(),
                                c.name(),
                                size,
                                parent.extentBytes(),
                                policy,
                                parent.blockBytes(),
                                labels,
                                Map.of()),
                        Optional.of(origin));
        return SettingsPlans.addTo(creation, settings);
    }

    static Plan copied(TablesView tables, Command.OriginCopied c) {
        VolumeRow volume = LeasePlans.volume(tables, c.volume());
        if (volume.origin().isEmpty()) {
            return Plan.DONE;
        }
        if (volume.lease().epoch() != c.epoch()) {
            throw Refusal.conflict(
                    "the coordinator of volume '%s' has changed since epoch %s, so this request is outdated"
                            .formatted(volume.name(), c.epoch()));
        }
        if (!FlattenRule.mayLeaveOrigin(tables, volume)) {
            throw Refusal.conflict(
                    "a mirror of volume '%s' is not in sync yet".formatted(volume.name()));
        }
        return new Proposed(new Event.OriginLeft(c.volume(), c.epoch()));
    }

    static Plan flatten(TablesView tables, Command.FlattenVolume c) {
        VolumeRow volume = VolumePlans.existing(tables, c.volume());
        if (volume.origin().isEmpty() || volume.flattening()) {
            return Plan.DONE;
        }
        return new Proposed(new Event.FlattenRequested(c.volume()));
    }

    static Plan trimmed(TablesView tables, Command.RecordTrimmed c) {
        return tables.volumes().get(c.volume()).filter(VolumeRow::needsTrim).isPresent()
                ? new Proposed(new Event.VolumeTrimmed(c.volume()))
                : Plan.DONE;
    }
}
