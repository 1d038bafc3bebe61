package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the guarantees of snapshots. Once a snapshot is recorded as taken, it is durable on every
 * in-sync mirror. It shows the volume, and its whole group, at one instant between the request and
 * that record. It never changes, and in the end all mirrors agree on it. An override may destroy it
 * in one extent.
 */
final class SnapshotsAreConsistent implements Checker {

    private static final String NAME = "snapshots are consistent";

    /** The number of units that are sampled per extent. */
    private static final int UNITS = 64;

    /** Stands for the stamp of a version that a mirror has received as lost. */
    private static final long LOST = Long.MIN_VALUE;

    private final World world;
    private final Map<SnapshotId, Taken> taken = new LinkedHashMap<>();
    private final Set<SnapshotId> judged = new HashSet<>();
    private final Set<ExtentId> overridden = new HashSet<>();

    /** A snapshot's content when it was first recorded as taken. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Taken(SnapshotRow row, long from, long to, Map<ExtentId, long[]> stamps) {}

    SnapshotsAreConsistent(World world) {
        this.world = world;
    }

    @Override
    public void overridden(ExtentRow row) {
        overridden.add(row.id());
    }

    @Override
    public void sampled() {
        for (SnapshotRow row : world.metadata().tables().snapshots().rows()) {
            if (row.taken() && judged.add(row.id())) {
                begin(row);
            }
        }
    }

    private void begin(SnapshotRow row) {
        Map<ExtentId, long[]> stamps = new LinkedHashMap<>();
        for (ExtentCut cut : row.cuts()) {
            if (!overridden.contains(cut.extent())) {
                stamps.put(cut.extent(), stamps(cut, row));
            }
        }
        long to = world.history().tick();
        taken.put(row.id(), new Taken(row, world.snapshotter().askedAt(row), to, stamps));
    }

    private long[] stamps(ExtentCut cut, SnapshotRow row) {
        for (ModelMirror member : world.trustedMembers(cut.extent())) {
            Cut place = place(cut, row);
            if (!member.cuts().contains(place)) {
                throw new Violation(
                        NAME,
                        "%s is taken, but mirror %s, which is in sync, has %s"
                                .formatted(row, member.id(), member.cuts()));
            }
            if (member.durableSeq() < cut.seq()) {
                throw new Violation(
                        NAME, "%s is taken, but mirror %s may lose it".formatted(row, member.id()));
            }
            return stamps(member, cut.seq());
        }
        return new long[0]; // no trusted member to read now
    }

    private static Cut place(ExtentCut cut, SnapshotRow row) {
        return new Cut(row.id(), new Position(cut.epoch(), cut.seq()));
    }

    private static long[] stamps(ModelMirror mirror, long seq) {
        long[] stamps = new long[mirror.blocks() * Content.UNITS_PER_BLOCK];
        for (int unit = 0; unit < stamps.length; unit++) {
            StoredBlock cell = mirror.cell(unit / Content.UNITS_PER_BLOCK).asOf(seq);
            stamps[unit] =
                    cell.kind() == PageImage.LOST
                            ? LOST
                            : cell.stamp(unit % Content.UNITS_PER_BLOCK);
        }
        return stamps;
    }

    @Override
    public void quiet() {
        Map<Integer, List<History.Entry>> changes = changes();
        Map<SnapshotId, Moment> groups = new HashMap<>();
        for (Taken snapshot : taken.values()) {
            SnapshotId group =
                    snapshot.row.group().map(SnapshotGroup::first).orElse(snapshot.row.id());
            Moment moment = moment(snapshot, changes);
            groups.merge(group, moment, Moment::and).check(snapshot.row);
        }
        for (SnapshotRow row : world.metadata().tables().snapshots().rows()) {
            if (!row.taken()) {
                throw new Violation(NAME, row + " has not been taken");
            }
            Optional.ofNullable(taken.get(row.id())).ifPresent(this::checkMirrors);
        }
    }

    /** Checks that every mirror has the snapshot, unchanged. */
    private void checkMirrors(Taken snapshot) {
        for (ExtentCut cut : snapshot.row.cuts()) {
            long[] before = snapshot.stamps.getOrDefault(cut.extent(), new long[0]);
            if (overridden.contains(cut.extent()) || before.length == 0) {
                continue;
            }
            for (MirrorId id : world.row(cut.extent()).mirrors()) {
                ModelMirror mirror = world.stored(id).orElseThrow();
                boolean has = mirror.cuts().contains(place(cut, snapshot.row));
                if (!has || differ(before, stamps(mirror, cut.seq()))) {
                    throw new Violation(
                            NAME,
                            "%s: mirror %s %s"
                                    .formatted(
                                            snapshot.row,
                                            id,
                                            has ? "has something else" : "lacks it"));
                }
            }
        }
    }

    private static boolean differ(long[] one, long[] other) {
        for (int unit = 0; unit < one.length; unit++) {
            if (one[unit] != other[unit] && one[unit] != LOST && other[unit] != LOST) {
                return true;
            }
        }
        return false;
    }

    /**
     * The interval in which every unit held the snapshot's content.
     *
     * @param from when the last write that it contains was issued
     * @param to when the first write that it lacks had certainly completed
     */
    private record Moment(long from, String latest, long to, String earliest) {

        /** Intersects the intervals of two volumes. */
        Moment and(Moment other) {
            Moment late = from > other.from ? this : other;
            Moment early = to < other.to ? this : other;
            return new Moment(late.from, late.latest, early.to, early.earliest);
        }

        void check(SnapshotRow row) {
            if (from > to) {
                throw new Violation(
                        NAME,
                        "%s matches no point in time: %s from %d, %s until %d"
                                .formatted(row, latest, from, earliest, to));
            }
        }
    }

    private Moment moment(Taken snapshot, Map<Integer, List<History.Entry>> changes) {
        long after = snapshot.from;
        long before = snapshot.to;
        String latest = "";
        String earliest = "";
        for (Map.Entry<ExtentId, long[]> extent : snapshot.stamps.entrySet()) {
            if (overridden.contains(extent.getKey()) || wasCut(extent.getKey())) {
                continue;
            }
            int base = world.extents().indexOf(extent.getKey()) * world.setup().extentUnits();
            long[] stamps = extent.getValue();
            for (int i = 0; i < stamps.length; i += step()) {
                Optional<Span> span = span(changes.getOrDefault(base + i, List.of()), stamps[i]);
                if (span.isPresent() && span.get().from > after) {
                    after = span.get().from;
                    latest = "unit " + (base + i) + " holds " + stamps[i];
                }
                if (span.isPresent() && span.get().to < before) {
                    before = span.get().to;
                    earliest = "unit " + (base + i) + " holds " + stamps[i];
                }
            }
        }
        return new Moment(after, latest, before, earliest);
    }

    private boolean wasCut(ExtentId extent) {
        int index = world.extents().indexOf(extent);
        return world.history().cuts().stream().anyMatch(cut -> cut.extent() == index);
    }

    /** When a unit may have held a stamp, in ticks. */
    private record Span(long from, long to) {}

    /** Empty if the stamp cannot be attributed to a single change. */
    private static Optional<Span> span(List<History.Entry> changes, long stamp) {
        List<History.Entry> writers = new ArrayList<>(); // for each of many units: no streams
        for (History.Entry entry : changes) {
            if (((Op.Change) entry.op()).stamp() == stamp) {
                writers.add(entry);
            }
        }
        if (stamp == Content.ZERO ? !writers.isEmpty() : writers.size() != 1) {
            return Optional.empty();
        }
        long from = writers.isEmpty() ? 0 : writers.getFirst().askedAt();
        long done = writers.isEmpty() ? 0 : writers.getFirst().endedAt();
        long to = History.OPEN;
        for (History.Entry entry : changes) {
            if (entry.acknowledged() && entry.askedAt() > done) {
                to = Math.min(to, entry.endedAt());
            }
        }
        return Optional.of(new Span(from, to));
    }

    /** The changes of each sampled unit. */
    private Map<Integer, List<History.Entry>> changes() {
        Map<Integer, List<History.Entry>> changes = new HashMap<>();
        int step = step();
        for (History.Entry entry : world.history().entries()) {
            if (entry.op() instanceof Op.Change change && entry.askedAt() != History.OPEN) {
                int end = change.first() + change.units();
                for (int u = Math.ceilDiv(change.first(), step) * step; u < end; u += step) {
                    changes.computeIfAbsent(u, unit -> new ArrayList<>()).add(entry);
                }
            }
        }
        return changes;
    }

    /** The distance between sampled units. */
    private int step() {
        return Math.max(1, world.setup().extentUnits() / UNITS);
    }
}
