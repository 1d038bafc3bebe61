package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.FreezeRule;
import io.ashlar.metadata.catalog.rules.JobRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SnapshotGroups;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Validates the commands that request a snapshot, report it as taken, or delete it, and turns them
 * into log events.
 */
public final class SnapshotPlans {
    /** The maximum number of snapshots of a volume. It bounds the size of a volume's view. */
    public static final int MAX_PER_VOLUME = FlattenRule.MAX_SNAPSHOTS;

    /** The maximum number of snapshots in a request. It bounds the size of an event. */
    public static final int MAX_PER_REQUEST = 1000;

    /** The maximum size of a snapshot group, in which all volumes wait for the slowest. */
    public static final int MAX_PER_GROUP = 100;

    private static final int MAX_FAILURE = 400;

    private SnapshotPlans() {}

    static Plan plan(TablesView tables, Command.PlanSnapshots c) {
        Optional<VolumeId> made = tables.requests().get(c.request());
        if (made.isPresent()) {
            return new Answered(repeated(tables, c, made.get().value()));
        }
        return new Proposed(
                new Event.SnapshotsPlanned(
                        c.request(),
                        tables.cluster().next(),
                        rows(tables, c.snapshots(), c.atMillis(), c.together())));
    }

    /** Returns the rows of new snapshots, with the next ids. */
    static List<SnapshotRow> rows(
            TablesView tables,
            List<Command.WantedSnapshot> snapshots,
            long atMillis,
            boolean together) {
        int most = together ? MAX_PER_GROUP : MAX_PER_REQUEST;
        if (snapshots.isEmpty() || snapshots.size() > most) {
            throw Refusal.invalid(
                    "name 1 to %s snapshots at once, not %s".formatted(most, snapshots.size()));
        }
        long next = tables.cluster().next().nextVolume();
        List<SnapshotRow> rows = new ArrayList<>();
        for (Command.WantedSnapshot wanted : snapshots) {
            VolumeRow volume = Views.named(tables, wanted.volume());
            VolumePlans.checkName("snapshot", wanted.name());
            List<SnapshotRow> others = new ArrayList<>(Views.snapshots(tables, volume.id()));
            int before = others.size();
            others.removeIf(SnapshotRow::deleted);
            int deleted = before - others.size();
            boolean repeated =
                    others.addAll(
                            rows.stream().filter(row -> row.volume().equals(volume.id())).toList());
            if (repeated && together) {
                throw Refusal.invalid(
                        "volume '%s' is named twice: a group can have only one snapshot of each volume"
                                .formatted(volume.name()));
            }
            checkFree(volume, wanted.name(), others, deleted);
            rows.add(
                    new SnapshotRow(
                                    new SnapshotId(next + rows.size()),
                                    volume.id(),
                                    wanted.name(),
                                    volume.sizeBytes(),
                                    atMillis,
                                    List.of())
                            .withOrigin(volume.origin())
                            .withConsistency(FreezeRule.first(volume)));
        }
        return together && rows.size() > 1 ? grouped(rows) : rows;
    }

    private static List<SnapshotRow> grouped(List<SnapshotRow> rows) {
        SnapshotGroup group =
                new SnapshotGroup(
                        rows.getFirst().id(), rows.size(), SnapshotGroup.Stage.PLANNED, 0);
        return rows.stream().map(row -> row.inGroup(group)).toList();
    }

    /**
     * Answers a repeated request with its snapshots, whose ids are consecutive from {@code first}.
     */
    private static Answer repeated(TablesView tables, Command.PlanSnapshots c, long first) {
        List<SnapshotRow> rows = new ArrayList<>();
        for (Command.WantedSnapshot wanted : c.snapshots()) {
            SnapshotId id = new SnapshotId(first + rows.size());
            Optional<SnapshotRow> row =
                    tables.names()
                            .get(wanted.volume())
                            .flatMap(v -> Views.snapshot(tables, v, id))
                            .filter(snapshot -> !snapshot.deleted());
            if (row.isEmpty()) {
                return new Answer.Rejected(
                        ErrorCode.CONFLICT,
                        "snapshot '%s@%s' was requested by an earlier attempt of this command, and has been deleted since"
                                .formatted(wanted.volume(), wanted.name()));
            }
            rows.add(row.get());
        }
        return new Answer.Snapshots(rows);
    }

    private static void checkFree(
            VolumeRow volume, String name, List<SnapshotRow> others, int deleted) {
        if (others.stream().anyMatch(row -> row.name().equals(name))) {
            throw Refusal.alreadyExists(
                    "snapshot '%s@%s' exists; choose another name or delete it first"
                            .formatted(volume.name(), name));
        }
        int all = others.size() + deleted;
        if (all >= MAX_PER_VOLUME && others.isEmpty()) {
            throw Refusal.invalid(
                    "clones still copy from %s deleted snapshots of volume '%s', which is the maximum: try again later"
                            .formatted(all, volume.name()));
        }
        if (all >= MAX_PER_VOLUME) {
            throw Refusal.invalid(
                    "volume '%s' has %s snapshots, which is the maximum: delete one first, for example '%s@%s', the oldest"
                            .formatted(
                                    volume.name(),
                                    others.size(),
                                    volume.name(),
                                    others.getFirst().name()));
        }
    }

    static Plan taken(TablesView tables, Command.SnapshotTaken c) {
        SnapshotRow row =
                Views.snapshot(tables, c.volume(), c.snapshot())
                        .orElseThrow(() ->
                                Refusal.notFound(
                                        "volume %s has no snapshot %s"
                                                .formatted(c.volume(), c.snapshot())));
        if (!row.cuts().isEmpty() && row.cuts().equals(c.cuts())) {
            return Plan.DONE;
        }
        VolumeRow volume = tables.volumes().require(c.volume());
        if (!SnapshotGroups.mayRecordPoint(row, c.epoch()) || volume.lease().epoch() != c.epoch()) {
            throw Refusal.conflict(
                    "snapshot '%s@%s' cannot be taken in epoch %s: the lease or the snapshot has changed"
                            .formatted(volume.name(), row.name(), c.epoch()));
        }
        if (!covers(volume, row, c.cuts())) {
            throw Refusal.conflict(
                    "snapshot '%s@%s' lacks a snapshot point for an extent that the volume had when the snapshot was requested"
                            .formatted(volume.name(), row.name()));
        }
        if (volume.sizeBytes() != row.sizeBytes()) {
            return takenAfterGrowth(volume, row, c);
        }
        return new Proposed(
                new Event.SnapshotTaken(c.volume(), c.snapshot(), c.epoch(), c.cuts(), 0));
    }

    /**
     * Plans the completion of a snapshot whose volume has grown since the snapshot was planned. The
     * snapshot gets the size that the volume had in the epoch that took it. With the smaller,
     * planned size, it would omit earlier writes to the added range, and no later list of changed
     * blocks would include those writes either.
     */
    private static Plan takenAfterGrowth(
            VolumeRow volume, SnapshotRow row, Command.SnapshotTaken c) {
        // If the volume changed during this epoch, the tables do not show which size its
        // coordinator is using. The epoch is about to end anyway, so the next epoch takes the
        // snapshot.
        if (volume.grownIn() == c.epoch() || c.cuts().size() != volume.extents().size()) {
            throw Refusal.conflict(
                    "volume '%s' has grown since snapshot '%s' was planned, and epoch %s may not have the new size"
                            .formatted(volume.name(), row.name(), c.epoch()));
        }
        return new Proposed(
                new Event.SnapshotTaken(
                        c.volume(), c.snapshot(), c.epoch(), c.cuts(), volume.sizeBytes()));
    }

    /**
     * Whether the snapshot points cover the planned size. The volume may have grown since, and its
     * coordinator may or may not know that.
     */
    private static boolean covers(VolumeRow volume, SnapshotRow row, List<ExtentCut> cuts) {
        long needed = (row.sizeBytes() - 1) / volume.extentBytes() + 1;
        return cuts.size() >= needed
                && cuts.size() <= volume.extents().size()
                && cuts.stream()
                        .map(ExtentCut::extent)
                        .toList()
                        .equals(volume.extents().subList(0, cuts.size()));
    }

    static Plan frozen(TablesView tables, Command.RecordFreeze c) {
        if (Views.snapshot(tables, c.volume(), c.snapshot())
                .filter(row -> FreezeRule.allows(row, c.next()))
                .isEmpty()) {
            throw Refusal.conflict("the snapshot no longer waits for this freeze");
        }
        return new Proposed(
                new Event.FreezeRecorded(
                        c.volume(),
                        c.snapshot(),
                        c.next(),
                        Utf8.oneLine(c.failure(), MAX_FAILURE)));
    }

    static Plan delete(TablesView tables, Command.DeleteSnapshot c) {
        VolumeRow volume = Views.namedOrRetained(tables, c.volume());
        SnapshotRow row = snapshot(tables, volume, c.name());
        return new Proposed(new Event.SnapshotDeleted(volume.id(), row.id()));
    }

    /**
     * Finds a snapshot that a user wants to delete or clone. Refuses the temporary snapshots of
     * jobs.
     */
    static SnapshotRow snapshot(TablesView tables, VolumeRow volume, String name) {
        SnapshotRow row =
                Views.namedSnapshot(tables, volume.id(), name)
                        .orElseThrow(() ->
                                Refusal.notFound(
                                        "no snapshot '%s@%s'".formatted(volume.name(), name)));
        if (JobRule.owns(tables, row)) {
            throw Refusal.inUse(
                    "snapshot '%s@%s' belongs to a scheduled backup, and is deleted when that ends; 'ashlar backup unschedule' ends it now"
                            .formatted(volume.name(), name));
        }
        return row;
    }
}
