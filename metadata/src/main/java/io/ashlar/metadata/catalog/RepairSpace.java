package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.CopyTargets;
import io.ashlar.metadata.catalog.rules.CopyTargets.Choice;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.SpaceLimits;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the space for the new mirrors of {@link Repairs}, and remembers between its passes what the
 * servers' reports do not show. Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
final class RepairSpace {

    /** A complete copy stays reserved for this long, until the reports show all of it. */
    private static final long REPORT_LAG = Duration.ofSeconds(3).toNanos();

    /** How long a device gets no repair after one has run out of space on it. */
    private static final long RETRY_AFTER = Duration.ofSeconds(30).toNanos();

    /** A copy, and when it was last known to be incomplete. */
    private record Started(Choice.Found copy, long at) {}

    private final Map<ExtentId, Started> started = new HashMap<>();
    private final Map<DeviceId, Long> refusedAt = new HashMap<>();

    /** For each extent that is getting new mirrors, the lowest id that they can have. */
    private final Map<ExtentId, Long> newFrom = new HashMap<>();

    /** Forgets the extents whose new mirrors are all in sync, or removed. */
    void forgetFinished(TablesView tables) {
        newFrom.keySet()
                .removeIf(id ->
                        tables.extents()
                                .get(id)
                                .filter(row ->
                                        row.mirrors().stream().anyMatch(m -> isUnfinished(row, m)))
                                .isEmpty());
    }

    private boolean isUnfinished(ExtentRow row, MirrorId mirror) {
        return mirror.value() >= newFrom.getOrDefault(row.id(), Long.MAX_VALUE)
                && !row.inSync().contains(mirror);
    }

    void restart() {
        newFrom.clear();
        started.clear();
        refusedAt.clear();
    }

    Pass beginPass(TablesView tables, LeaderView leader, long now) {
        started.values().removeIf(copy -> now - copy.at() > REPORT_LAG);
        refusedAt.values().removeIf(at -> now - at > RETRY_AFTER);
        return new Pass(tables, leader, now);
    }

    /** The space as one pass sees it. */
    final class Pass {
        private final TablesView tables;
        private final LeaderView leader;
        private final long now;
        private final Set<MirrorId> outOfSpace = new HashSet<>();
        private final Set<MirrorId> cannotCatchUp = new HashSet<>();
        private @Nullable CopyTargets targets;

        private Pass(TablesView tables, LeaderView leader, long now) {
            this.tables = tables;
            this.leader = leader;
            this.now = now;
            leader.refusedCopies()
                    .filter(SpaceDemand.RefusedCopy::first)
                    .flatMap(copy -> tables.locations().get(copy.mirror()).stream())
                    .forEach(at -> {
                        outOfSpace.add(at.mirror());
                        refusedAt.put(at.device(), now);
                    });
            leader.reports().values().forEach(this::findStoppedCatchUps);
        }

        private void findStoppedCatchUps(ServerReport report) {
            List<LocationRow> stopped =
                    report.load().demand().refused().stream()
                            .filter(copy -> !copy.first())
                            .flatMap(copy -> tables.locations().get(copy.mirror()).stream())
                            .toList();
            if (stopped.isEmpty()) {
                return;
            }
            Set<DeviceId> missing = new Availability(tables, leader).missing();
            for (LocationRow at : stopped) {
                ExtentRow row = tables.extents().require(at.extent());
                boolean awaited = Availability.writesWait(tables, row, missing);
                if (!row.inSync().contains(at.mirror())
                        && Availability.copies(tables, row, missing) > 0
                        && report.devices().stream()
                                .anyMatch(space ->
                                        space.device().equals(at.device())
                                                && isUsedUp(space, awaited))) {
                    cannotCatchUp.add(at.mirror());
                }
            }
        }

        /** A mirror for which writes wait may use the headroom, which is faster than a new copy. */
        private static boolean isUsedUp(ServerReport.DeviceSpace space, boolean awaited) {
            return space.freeBytes()
                    < (awaited
                            ? 2 * SpaceLimits.FULL_BYTES
                            : new SpaceLimits(space.usableBytes()).startBytes());
        }

        /**
         * Whether a returning mirror's device has no room for the writes that the mirror has
         * missed.
         */
        boolean cannotCatchUp(MirrorId mirror) {
            return cannotCatchUp.contains(mirror);
        }

        /** Whether this leader has added a mirror, and it is not in sync yet. */
        boolean isUnfinished(ExtentRow row, MirrorId mirror) {
            return RepairSpace.this.isUnfinished(row, mirror);
        }

        /** Whether a new mirror cannot be completed, because its device has refused more data. */
        boolean isOutOfSpace(MirrorId mirror) {
            return outOfSpace.contains(mirror);
        }

        /** Chooses a device for another mirror of an extent, and reserves the space on it. */
        Optional<DeviceId> place(
                VolumeRow volume,
                ExtentRow row,
                List<MirrorId> staying,
                boolean lastCopy,
                Optional<DeviceId> holding) {
            if (targets().choose(volume, row, staying, lastCopy, holding)
                    instanceof Choice.Found found) {
                started.put(row.id(), new Started(found, now));
                newFrom.putIfAbsent(row.id(), tables.cluster().next().nextMirror());
                return Optional.of(found.device());
            }
            return Optional.empty();
        }

        /** Most passes place nothing, and need not read the copies in progress. */
        private CopyTargets targets() {
            if (targets == null) {
                SpaceRule space = SpaceRule.of(tables, leader);
                for (Map.Entry<ExtentId, Started> entry : started.entrySet()) {
                    Choice.Found copy = entry.getValue().copy();
                    if (space.isCopying(entry.getKey(), copy.device())) {
                        entry.setValue(new Started(copy, now));
                    } else {
                        space.reserve(SpaceRule.Work.RESYNC, copy.device(), copy.bytes());
                    }
                }
                Placement placement = Placement.over(tables, leader);
                refusedAt.keySet().forEach(placement::exclude);
                targets = new CopyTargets(placement, space);
            }
            return targets;
        }
    }
}
