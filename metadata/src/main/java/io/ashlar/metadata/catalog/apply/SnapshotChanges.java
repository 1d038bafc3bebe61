package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.EndedSnapshots;
import io.ashlar.metadata.catalog.rules.FreezeRule;
import io.ashlar.metadata.catalog.rules.SnapshotGroups;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotLabels;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies the events that record that a snapshot was requested, taken or deleted. */
final class SnapshotChanges {
    private SnapshotChanges() {}

    static Outcome planned(Tables tables, Event.SnapshotsPlanned e) {
        if (tables.requests().get(e.request()).isPresent()
                || !fit(tables, e.expected(), e.snapshots())) {
            return new Stale("the id counters or a volume changed");
        }
        tables.put(
                Schema.REQUESTS, e.request(), new VolumeId(e.snapshots().getFirst().id().value()));
        put(tables, e.snapshots());
        return new Applied(new Answer.Snapshots(e.snapshots()));
    }

    /** Whether the id counters and volumes are as planned, and the snapshot names are free. */
    static boolean fit(TablesView tables, Counters expected, List<SnapshotRow> planned) {
        return tables.cluster().next().equals(expected)
                && planned.stream().allMatch(row -> fits(tables, row));
    }

    /** Inserts newly planned snapshots. */
    static void put(Tables tables, List<SnapshotRow> planned) {
        Counters next = tables.cluster().next();
        tables.putCluster(tables.cluster().withNext(next.afterSnapshots(planned.size())));
        for (SnapshotRow row : planned) {
            tables.put(Schema.SNAPSHOTS, row.key(), row);
            tables.put(Schema.PLANNED, row.id(), row.volume());
            CloneReferences.acquire(tables, row.origin());
            inheritMissingData(tables, row);
        }
    }

    /** Peers of 0.3.0 do not do this, so it begins when the upgrade is finalized. */
    private static void inheritMissingData(Tables tables, SnapshotRow row) {
        String missing = tables.volumes().require(row.volume()).labels().get(MissingData.LABEL);
        if (missing != null && tables.version().isAtLeast(ClusterVersion.V0_4_0)) {
            tables.put(
                    Schema.SNAPSHOT_LABELS,
                    row.key(),
                    new SnapshotLabels(row.key(), Map.of(MissingData.LABEL, missing)));
        }
    }

    /**
     * Whether the snapshot's volume exists, has the same parent as at planning, and has no snapshot
     * with this name.
     */
    private static boolean fits(TablesView tables, SnapshotRow row) {
        return tables.volumes()
                .get(row.volume())
                .filter(v -> v.live() && v.origin().equals(row.origin()))
                .filter(v -> Views.namedSnapshot(tables, v.id(), row.name()).isEmpty())
                .isPresent();
    }

    static Outcome taken(Tables tables, Event.SnapshotTaken e) {
        Optional<SnapshotRow> row =
                tables.volumes()
                        .get(e.volume())
                        .map(VolumeRow::lease)
                        .filter(lease -> lease.epoch() == e.epoch())
                        .flatMap(_ -> Views.snapshot(tables, e.volume(), e.snapshot()))
                        .filter(snapshot -> SnapshotGroups.mayRecordPoint(snapshot, e.epoch()));
        if (row.isEmpty()) {
            return new Stale("snapshot " + e.snapshot() + " or its volume's lease changed");
        }
        SnapshotRow sized = e.sizeBytes() == 0 ? row.get() : row.get().withSize(e.sizeBytes());
        SnapshotRow cut = sized.taken(e.cuts());
        if (cut.group().isPresent()) {
            SnapshotGroupChanges.recordPoint(tables, cut);
        } else {
            tables.put(Schema.SNAPSHOTS, cut.key(), cut);
            tables.remove(Schema.PLANNED, e.snapshot());
            ScheduleChanges.recordResult(tables, cut, "");
        }
        return Outcome.DONE;
    }

    static Outcome frozen(Tables tables, Event.FreezeRecorded e) {
        Optional<SnapshotRow> row =
                Views.snapshot(tables, e.volume(), e.snapshot())
                        .filter(found -> FreezeRule.allows(found, e.next()));
        if (row.isEmpty()) {
            return new Stale("the freeze for snapshot " + e.snapshot() + " has changed");
        }
        tables.put(Schema.SNAPSHOTS, row.get().key(), row.get().withConsistency(e.next()));
        return Outcome.DONE;
    }

    static Outcome deleted(Tables tables, Event.SnapshotDeleted e) {
        Optional<SnapshotRow> row = Views.snapshot(tables, e.volume(), e.snapshot());
        if (row.filter(snapshot -> !snapshot.deleted()).isEmpty()) {
            return new Stale("snapshot " + e.snapshot() + " is gone");
        }
        CloneReferences.delete(tables, row.get());
        return Outcome.DONE;
    }

    static Outcome published(Tables tables, Event.SnapshotPublished e) {
        Optional<SnapshotRow> row =
                Views.snapshot(tables, e.volume(), e.snapshot())
                        .filter(s -> !s.deleted())
                        .filter(s -> s.publications().changes() == e.next().changes() - 1);
        if (row.isEmpty()) {
            return new Stale("snapshot " + e.snapshot() + " is gone, or was published meanwhile");
        }
        tables.put(Schema.SNAPSHOTS, row.get().key(), row.get().withPublications(e.next()));
        return new Applied(Views.answer(tables, e.volume()));
    }

    static Outcome labelled(Tables tables, Event.SnapshotLabelled e) {
        SnapshotKey key = e.next().snapshot();
        if (tables.snapshots().get(key).filter(row -> !row.deleted()).isEmpty()
                || !Views.labels(tables, key).equals(e.expected())) {
            return new Stale("snapshot " + key + " is gone, or was labelled meanwhile");
        }
        if (e.next().labels().isEmpty()) {
            tables.remove(Schema.SNAPSHOT_LABELS, key);
        } else {
            tables.put(Schema.SNAPSHOT_LABELS, key, e.next());
        }
        return Outcome.DONE;
    }

    /** Removes a snapshot's rows, and records their removal. */
    static void end(Tables tables, SnapshotRow row) {
        tables.remove(Schema.SNAPSHOTS, row.key());
        tables.remove(Schema.SNAPSHOT_LABELS, row.key());
        tables.remove(Schema.PLANNED, row.id());
        EndedSnapshots.add(tables, row.key());
    }
}
