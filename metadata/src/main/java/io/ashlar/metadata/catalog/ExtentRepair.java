package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides the next change to the list of one extent's mirrors, during one pass of {@link Repairs}.
 * It first adds a mirror, and removes the old one only when enough others are in sync. It never
 * removes a member of an in-sync set. A mirror is added only where there is space for it, and
 * removed again if the space runs out before it is complete. A returning mirror that runs out of
 * space is replaced if another device has room. A surplus mirror that is down or out of sync is
 * kept, because nothing has checked that the others can read what it holds.
 *
 * <p>The mirrors that are not retiring are always on distinct servers. The coordinator relies on
 * that when it counts them.
 *
 * @param leaving the devices whose mirrors must be replaced
 * @param suspect those devices, and the ones that have been down for the short grace period
 * @param replaced the mirrors that are down, and whose replacement this leader has seen in
 *     progress. The planner updates the set
 * @param hopeless whether the unfinished move in a row cannot succeed
 */
record ExtentRepair(
        TablesView tables,
        RepairSpace.Pass space,
        Set<DeviceId> leaving,
        Set<DeviceId> suspect,
        Set<MirrorId> replaced,
        Predicate<ExtentRow> hopeless) {

    /**
     * The most mirrors that an extent may have, including lost ones, as a multiple of the number
     * that its policy requires.
     */
    private static final int MAX_MIRROR_FACTOR = 2;

    /** Whether only one server has an in-sync mirror that is online. */
    boolean hasOneCopy(ExtentRow row) {
        return Availability.copies(tables, online(row).stream()) == 1;
    }

    private List<MirrorId> online(ExtentRow row) {
        return Availability.online(tables, row);
    }

    Optional<Command> plan(ExtentRow row) {
        VolumeRow volume = tables.volumes().require(row.volume());
        int wanted = volume.policy().mirrors();
        trackReplacements(row, wanted);
        Optional<MirrorId> cancelled =
                row.move().filter(move -> isCancelled(row, move)).map(MirrorMove::to);
        Optional<MirrorId> movedOut = cancelled.or(() -> row.move().map(MirrorMove::from));
        List<MirrorId> abandoned = abandoned(row);
        List<MirrorId> staying =
                onDistinctServers(
                        row,
                        row.mirrors().stream()
                                .filter(m -> !movedOut.equals(Optional.of(m)) && !mustLeave(row, m))
                                .filter(m -> !abandoned.contains(m))
                                .toList());
        retireSurplus(row, wanted, staying);
        if (online(row).stream().filter(staying::contains).count() >= wanted) {
            for (MirrorId mirror : row.mirrors()) {
                if (!movedOut.equals(Optional.of(mirror))
                        && !abandoned.contains(mirror)
                        && mayBeBestCopy(row, mirror)
                        && staying.stream()
                                .noneMatch(m -> at(m).server().equals(at(mirror).server()))) {
                    staying.add(mirror);
                }
            }
        }
        List<MirrorId> retiring = new ArrayList<>(row.mirrors());
        retiring.removeAll(staying);
        List<MirrorId> kept = kept(row, wanted, staying, cancelled);
        kept.removeAll(abandoned);
        retiring.retainAll(kept);
        Optional<MirrorId> source = row.move().map(MirrorMove::from).filter(retiring::contains);
        Optional<DeviceId> sourceDevice = source.map(m -> at(m).device());
        Optional<DeviceId> addOn =
                staying.size() < wanted && kept.size() < MAX_MIRROR_FACTOR * wanted
                        ? space.place(volume, row, staying, hasOneCopy(row), sourceDevice)
                        : Optional.empty();
        if (source.isPresent() && addOn.equals(sourceDevice)) {
            // The device may lack the space for a second mirror of the extent. It keeps the one
            // that it has, which ends the move.
            retiring.remove(source.get());
            addOn = Optional.empty();
        } else if (staying.size() < wanted && addOn.isEmpty()) {
            // No replacement can be placed. Retiring a mirror would only stop it from being
            // resynced. One that is down keeps retiring if the others are enough to replace it.
            Set<ServerId> servers =
                    staying.stream()
                            .map(m -> at(m).server())
                            .collect(Collectors.toCollection(HashSet::new));
            Predicate<MirrorId> isDown = m -> !Availability.isOnline(tables, m);
            for (MirrorId mirror :
                    retiring.stream().sorted(Comparator.comparing(isDown::test)).toList()) {
                if (!movedOut.equals(Optional.of(mirror))
                        && (servers.size() < wanted || !isDown.test(mirror))
                        && servers.add(at(mirror).server())) {
                    retiring.remove(mirror);
                }
            }
        }
        boolean unchanged =
                kept.equals(row.mirrors())
                        && Set.copyOf(retiring).equals(Set.copyOf(row.retiring()))
                        && addOn.isEmpty();
        return unchanged
                ? Optional.empty()
                : Optional.of(
                        new Command.PlanMirrors(
                                row.id(), row.planVersion(), kept, retiring, addOn));
    }

    /**
     * Continues the replacements that an earlier leader began, although this peer may not have seen
     * the whole outage. Otherwise the old mirror would count as surplus, and be kept.
     */
    private void trackReplacements(ExtentRow row, int wanted) {
        List<MirrorId> others =
                row.mirrors().stream().filter(m -> !row.retiring().contains(m)).toList();
        for (MirrorId mirror : row.mirrors()) {
            if (others.contains(mirror)
                    || others.size() != wanted
                    || row.move().isPresent()
                    || Availability.isOnline(tables, mirror)) {
                replaced.remove(mirror);
            } else if (others.stream()
                    .anyMatch(m -> m.compareTo(mirror) > 0 && !row.inSync().contains(m))) {
                replaced.add(mirror);
            }
        }
    }

    /**
     * Whether a surplus mirror may have the only readable copy of a block. A mirror is known not to
     * once it has been replaced by a full copy, or has retired as a member, which the coordinator
     * checks (hazard H39 in protocol.md). A drain, an override or a new disk in its place is the
     * operator's consent to delete it.
     */
    private boolean mayBeBestCopy(ExtentRow row, MirrorId mirror) {
        LocationRow at = at(mirror);
        if (online(row).contains(mirror)
                || space.isUnfinished(row, mirror)
                || space.cannotCatchUp(mirror)
                || row.overrides().stream()
                        .anyMatch(made ->
                                made.kept().equals(row.inSync())
                                        && made.abandoned().contains(mirror))
                || tables.servers().require(at.server()).draining()
                || tables.devices().require(at.device()).draining()
                || hasSuccessor(tables.devices().require(at.device()))) {
            return false;
        }
        return !row.retiring().contains(mirror)
                || (!Availability.isOnline(tables, mirror) && !mustLeave(row, mirror))
                || row.mirrors().stream()
                        .anyMatch(m -> space.isUnfinished(row, m) && !row.retiring().contains(m));
    }

    private boolean hasSuccessor(DeviceRow device) {
        return device.state() == DeviceState.FAILED
                && Views.devicesOf(tables, device.server())
                        .anyMatch(other -> other.online() && other.path().equals(device.path()));
    }

    /**
     * Returns the new mirrors that have run out of space, and would only keep it from clients. Like
     * any stale mirror, they are dropped only while an in-sync mirror is reachable.
     */
    private List<MirrorId> abandoned(ExtentRow row) {
        return row.mirrors().stream()
                .filter(m -> isOutOfSpace(row, m) && !online(row).isEmpty())
                .toList();
    }

    private boolean isOutOfSpace(ExtentRow row, MirrorId mirror) {
        return space.isOutOfSpace(mirror) && !row.inSync().contains(mirror);
    }

    /**
     * A move whose new mirror is in sync is completed, unless that mirror must be replaced itself.
     */
    private boolean isCancelled(ExtentRow row, MirrorMove move) {
        return mustLeave(row, move.to())
                || isOutOfSpace(row, move.to())
                || (!row.inSync().contains(move.to())
                        && (suspect.contains(at(move.to()).device()) || hopeless.test(row)));
    }

    /**
     * Whether a mirror must be replaced because of its device. A replacement that began early, for
     * an extent's last copy, continues when the extent has a second copy again.
     */
    private boolean mustLeave(ExtentRow row, MirrorId mirror) {
        DeviceId device = at(mirror).device();
        return leaving.contains(device)
                || replaced.contains(mirror)
                || space.cannotCatchUp(mirror)
                || (suspect.contains(device)
                        && (row.retiring().contains(mirror)
                                || (hasOneCopy(row) && !online(row).contains(mirror))));
    }

    /** Keeps one mirror on each server, preferably one that is in sync. */
    private List<MirrorId> onDistinctServers(ExtentRow row, List<MirrorId> mirrors) {
        Map<ServerId, MirrorId> best = new HashMap<>();
        for (MirrorId mirror : mirrors) {
            best.merge(
                    at(mirror).server(),
                    mirror,
                    (older, newer) ->
                            row.inSync().contains(older) || !row.inSync().contains(newer)
                                    ? older
                                    : newer);
        }
        return mirrors.stream()
                .filter(best::containsValue)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /**
     * Removes surplus mirrors from {@code staying}: first those that are out of sync, then those
     * that are down or rolled back, then those on slow devices, and among equals the newest.
     */
    private void retireSurplus(ExtentRow row, int wanted, List<MirrorId> staying) {
        if (staying.size() <= wanted
                || row.inSync().stream().filter(staying::contains).count() < wanted) {
            return;
        }
        List<MirrorId> online = online(row);
        staying.sort(
                Comparator.comparing((MirrorId m) -> !row.inSync().contains(m))
                        .thenComparing(m -> !online.contains(m))
                        .thenComparing(m -> Views.device(tables, m).slow()));
        staying.subList(wanted, staying.size()).clear();
    }

    /** Returns the mirrors without the retiring ones that may be dropped now. */
    private List<MirrorId> kept(
            ExtentRow row, int wanted, List<MirrorId> staying, Optional<MirrorId> cancelled) {
        List<MirrorId> kept = new ArrayList<>(row.mirrors());
        List<MirrorId> stale =
                row.mirrors().stream()
                        .filter(m -> !staying.contains(m) && !row.inSync().contains(m))
                        .toList();
        List<MirrorId> online = online(row);
        // Stale mirrors are dropped only while in-sync mirrors are reachable. Otherwise an operator
        // may need any of them for an override (guarantee P6 in protocol.md).
        if (online.isEmpty()) {
            return kept;
        }
        cancelled.filter(stale::contains).ifPresent(kept::remove);
        if (online.stream().filter(staying::contains).count() >= wanted) {
            kept.removeAll(stale);
        } else if (staying.size() < wanted && kept.size() >= MAX_MIRROR_FACTOR * wanted) {
            // The extent has reached its limit of mirrors, because replacements keep failing before
            // they are in sync. Drop the newest to make room for another. The oldest is kept
            // longest: it may once have been in sync, and be the operator's only copy.
            stale.stream()
                    .filter(kept::contains)
                    .max(Comparator.naturalOrder())
                    .ifPresent(kept::remove);
        }
        return kept;
    }

    private LocationRow at(MirrorId mirror) {
        return tables.locations().require(mirror);
    }
}
