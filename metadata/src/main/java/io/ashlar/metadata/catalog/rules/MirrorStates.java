package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.ExtentMembers;
import io.ashlar.metadata.model.ExtentMembers.State;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Says what a takeover would find at each mirror, from the tables and the servers' reports. It
 * reads them once, so that many mirrors can then be checked cheaply.
 */
public final class MirrorStates {

    private final Availability availability;
    private final Map<DeviceId, DeviceChecks> checked = new HashMap<>();
    private final Set<DeviceId> hung = new HashSet<>();
    private final Set<MirrorId> suspects = new HashSet<>();
    private final ReportedDamage damage = new ReportedDamage();
    private final Set<DeviceId> missing;
    private final TablesView tables;

    public MirrorStates(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.availability = new Availability(tables, leader);
        leader.loads().forEach(load -> load.deviceChecks().ifPresent(this::add));
        hung.removeAll(availability.missing());
        missing = new HashSet<>(availability.missing());
        missing.addAll(hung);
    }

    private void add(DeviceChecks checks) {
        checks.checked().forEach(device -> checked.put(device, checks));
        hung.addAll(checks.hung());
        suspects.addAll(checks.suspects());
        checks.damaged().forEach(damage::add);
    }

    public Availability availability() {
        return availability;
    }

    public State of(LocationRow at) {
        if (missing.contains(at.device())) {
            return State.UNREACHABLE;
        }
        if (suspects.contains(at.mirror())) {
            return State.SUSPECT;
        }
        DeviceChecks checks = checked.get(at.device());
        return checks == null || !checks.covers(at.mirror()) ? State.UNREPORTED : State.TRUSTED;
    }

    /** Whether a mirror's server has checked its device for a rollback. */
    public boolean isChecked(LocationRow at) {
        return checked.containsKey(at.device());
    }

    /** Whether a mirror is reachable, and not known to be suspect or damaged. */
    public boolean isCopy(MirrorId mirror) {
        State state = of(tables.locations().require(mirror));
        return (state == State.TRUSTED || state == State.UNREPORTED) && !isDamaged(mirror);
    }

    public ReportedDamage damage() {
        return damage;
    }

    /**
     * Whether a mirror is no whole copy, because it has a bad block that another reachable member
     * can read. A block that is bad on all of them is lost, whichever fails.
     */
    public boolean isDamaged(MirrorId mirror) {
        if (!damage.mirrors().contains(mirror)) {
            return false;
        }
        ExtentRow extent = tables.extents().require(tables.locations().require(mirror).extent());
        List<MirrorId> members = reachable(extent);
        return members.contains(mirror) && damage.isWorseThanAny(mirror, members);
    }

    /** Returns the servers of those of these mirrors that are not damaged. */
    public Set<ServerId> wholeCopies(List<LocationRow> mirrors) {
        return ExtentMembers.servers(
                damage.mirrors().isEmpty()
                        ? mirrors
                        : mirrors.stream().filter(at -> !isDamaged(at.mirror())).toList());
    }

    /** Returns the devices whose mirrors are unreachable, including the hung ones. */
    public Set<DeviceId> missing() {
        return missing;
    }

    /** Returns the devices of reachable servers that have stopped completing requests. */
    public Set<DeviceId> hung() {
        return hung;
    }

    /**
     * Returns the extents with a reachable suspect mirror, whether it is in sync or not, in the
     * order of those mirrors' ids. The stream reads the tables lazily.
     */
    public Stream<ExtentRow> suspectExtents() {
        return extentsOf(suspects);
    }

    /** Like {@link #suspectExtents}, for the mirrors with a bad block. */
    public Stream<ExtentRow> extentsWithBadBlocks() {
        return extentsOf(damage.mirrors());
    }

    private Stream<ExtentRow> extentsOf(Set<MirrorId> mirrors) {
        return mirrors.stream()
                .sorted()
                .flatMap(mirror -> tables.locations().get(mirror).stream())
                .filter(at -> !missing.contains(at.device()))
                .map(LocationRow::extent)
                .distinct()
                .map(id -> tables.extents().require(id));
    }

    public ExtentMembers members(ExtentRow extent) {
        return ExtentMembers.of(extent, mirror -> tables.locations().require(mirror), this::of);
    }

    /** Returns the reachable in-sync mirrors of an extent. */
    public List<MirrorId> reachable(ExtentRow extent) {
        return members(extent).reachable().stream().map(LocationRow::mirror).toList();
    }
}
