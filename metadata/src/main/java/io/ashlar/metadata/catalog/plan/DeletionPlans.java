package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.ClientLists;
import io.ashlar.metadata.catalog.rules.Conflicts;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.LeaseRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.RenameRule;
import io.ashlar.metadata.catalog.rules.ScheduleCounts;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Validates the commands that delete, undelete, purge or protect a volume, or change the settings
 * for deletion, and turns them into log events.
 */
final class DeletionPlans {
    private static final Period MAX_PERIOD = Period.parse("365d");
    private static final int MAX_REASON = 500;

    private DeletionPlans() {}

    static Plan configure(TablesView tables, Command.ConfigureDeletion c) {
        Optional<Period> period = c.settings().undeletePeriod();
        if (period.isPresent() && period.get().seconds() > MAX_PERIOD.seconds()) {
            throw Refusal.invalid(
                    "the undelete period must be at most %s, not %s"
                            .formatted(MAX_PERIOD, period.get()));
        }
        // Safe values need not be explicit, so that they can be set during an upgrade.
        boolean forSpace = c.settings().deleteSnapshotsForSpace();
        DeletionSettings row = new DeletionSettings(period, forSpace, period.isEmpty() || forSpace);
        boolean stored =
                tables.table(Schema.DELETION_SETTINGS)
                        .get(DeletionSettings.KEY)
                        .equals(Optional.of(row));
        // Values that are in effect are still stored where possible, so that they stay in effect.
        boolean storable = !row.explicit() || tables.version().isAtLeast(ClusterVersion.V0_4_0);
        boolean inEffect =
                DeletionRule.settings(tables).equals(DeletionSettings.of(period, forSpace));
        return stored || (inEffect && !storable)
                ? Plan.DONE
                : new Proposed(new Event.DeletionConfigured(row));
    }

    static Plan delete(TablesView tables, LeaderView leader, Command.DeleteVolume c) {
        Event.VolumeDeleted deletion = permanent(tables, leader, c);
        VolumeRow row = LeasePlans.volume(tables, deletion.volume());
        Optional<Period> period = DeletionRule.period(tables, row);
        if (c.permanent() || (period.isEmpty() && !row.recoverable())) {
            return new Proposed(deletion);
        }
        long now = leader.clockMillis();
        return new Proposed(
                new Event.VolumeSoftDeleted(
                        deletion, now, now + 1000 * period.map(Period::seconds).orElse(0L)));
    }

    /** Checks a deletion, and returns the event that deletes the volume permanently. */
    private static Event.VolumeDeleted permanent(
            TablesView tables, LeaderView leader, Command.DeleteVolume c) {
        if (c.snapshots() && c.keepSnapshots()) {
            throw Refusal.invalid(
                    "the snapshots of volume '%s' cannot be both deleted and kept"
                            .formatted(c.name()));
        }
        VolumeRow row =
                c.snapshots()
                        ? Views.namedOrRetained(tables, c.name())
                        : Views.named(tables, c.name());
        VolumeId id = row.id();
        if (!c.expected().orElse(id).equals(id)) {
            throw Refusal.conflict(
                    "another volume has taken the name '%s' meanwhile".formatted(c.name()));
        }
        Refusal.throwIfPresent(DeletionRule.protection(tables, id));
        if (!c.force()) {
            Refusal.throwIfPresent(
                    Conflicts.ofDeletion(tables, id, c.keepSnapshots(), leader.clockMillis()));
        }
        if (!row.live()) {
            return new Event.VolumeDeleted(id, row.lease(), true, false, c.name());
        }
        // Checked before the lease, which a node keeps for as long as it is connected.
        if (!c.force()
                && !row.publications().rows().isEmpty()
                && tables.rewrites().get(id).isEmpty()) {
            throw Refusal.inUse(
                    row.publications().obstacle(c.name()).orElseThrow() + ", or add --force");
        }
        if (!c.force()
                && LeaseRule.basis(tables, row.lease()).isEmpty()
                && !onlyCopies(tables, leader, row)) {
            throw Refusal.inUse(
                    LeaseRule.describeHolder(tables, row)
                            + "; detach its clients there, or add --force");
        }
        int snapshots = Views.keptSnapshots(tables, id).size();
        if (snapshots > 0 && c.keepSnapshots()) {
            return new Event.VolumeDeleted(id, row.lease(), false, true, c.name());
        }
        if (snapshots > 0 && !c.snapshots()) {
            throw Refusal.conflict(
                    "volume '%s' has %s snapshot%s, which would be deleted with it: delete %s first, or add --snapshots or --keep-snapshots"
                            .formatted(
                                    c.name(),
                                    snapshots,
                                    snapshots == 1 ? "" : "s",
                                    snapshots == 1 ? "it" : "them"));
        }
        return new Event.VolumeDeleted(id, row.lease(), snapshots > 0, false, c.name());
    }

    static Plan undelete(TablesView tables, LeaderView leader, Command.UndeleteVolume c) {
        Optional<VolumeView> repeated =
                Views.volume(tables, c.volume())
                        .filter(view ->
                                view.volume().live() && view.volume().name().equals(c.name()));
        if (repeated.isPresent()) {
            return new Answered(new Answer.Volume(repeated.get()));
        }
        DeletedVolume deleted = deleted(tables, c.volume());
        String name = c.name().isEmpty() ? deleted.name() : c.name();
        VolumePlans.checkName("volume", name);
        if (RenameRule.isTaken(tables, name, c.volume())) {
            throw Refusal.alreadyExists(
                    "the name '%s' is taken by another volume: choose a new name with 'ashlar volume undelete %s --as NEW', or rename or delete that volume first"
                            .formatted(name, deleted.key()));
        }
        if (!name.equals(deleted.name())
                && Views.hasName(tables, LeasePlans.volume(tables, c.volume()))) {
            throw Refusal.conflict(
                    "the kept snapshots of volume '%s' still use its name: undelete it under that name, then rename it"
                            .formatted(deleted.name()));
        }
        long newJobs =
                deleted.saved().schedules().stream()
                        .filter(row ->
                                row.settings().backup().isPresent()
                                        && tables.jobs().get(row.id()).isEmpty())
                        .count();
        if (newJobs > Math.max(0, ScheduleCounts.roomForJobs(tables))) {
            throw Refusal.conflict(
                    "the backup schedules of volume '%s' would exceed the cluster's maximum of %s: remove one with 'ashlar backup unschedule' first"
                            .formatted(deleted.name(), ScheduleCounts.MAX_JOBS));
        }
        SourceRule.of(tables, c.volume()).ifPresent(source -> checkSpace(tables, leader, source));
        return new Proposed(
                new Event.VolumeUndeleted(
                        c.volume(), deleted.deletedMillis(), name, leader.clockMillis()));
    }

    /** The rest of the copy reserves its space again. */
    private static void checkSpace(TablesView tables, LeaderView leader, SourceRow source) {
        VolumeRow volume = tables.volumes().require(source.volume());
        List<Long> needs =
                IntStream.range(0, volume.extents().size())
                        .mapToObj(extent -> source.reservation(extent).remainingBytes())
                        .toList();
        Optional<String> shortage = SpaceRule.shortage(tables, leader, volume, needs);
        if (shortage.isPresent()) {
            throw new Refusal(
                    ErrorCode.NO_SPACE,
                    "there is no room to continue the %s of volume '%s': %s; free space or add a device first"
                            .formatted(source.description(), volume.name(), shortage.get()));
        }
    }

    static Plan purge(TablesView tables, Command.PurgeVolume c) {
        DeletedVolume deleted = deleted(tables, c.volume());
        if (c.deletedMillis() != 0 && c.deletedMillis() != deleted.deletedMillis()) {
            throw Refusal.conflict(
                    "volume '%s' was undeleted and deleted again meanwhile: see 'ashlar volume list --deleted'"
                            .formatted(deleted.name()));
        }
        return new Proposed(
                new Event.VolumePurged(
                        c.volume(), deleted.deletedMillis(), Utf8.oneLine(c.reason(), MAX_REASON)));
    }

    private static DeletedVolume deleted(TablesView tables, VolumeId id) {
        return DeletionRule.find(tables, id)
                .orElseThrow(() ->
                        Refusal.notFound(
                                "no deleted volume with id %s is kept: see 'ashlar volume list --deleted'"
                                        .formatted(id)));
    }

    /** Whether the volume has its lease only to copy its external source, which may never end. */
    private static boolean onlyCopies(TablesView tables, LeaderView leader, VolumeRow volume) {
        return volume.hasSource()
                && ClientLists.answer(tables, leader, new Query.ListClients(List.of(volume.id())))
                        .equals(new Answer.Clients(List.of(), true));
    }
}
