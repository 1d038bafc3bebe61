package io.ashlar.metadata.model.replication;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.value.Copy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state machine of one side of a replication group. Each method is a transition. The metadata
 * group stores the result, and makes the volumes' publications and snapshots follow it in the same
 * event.
 *
 * @param forced whether the current or the last promotion is without the other cluster's consent
 * @param generation the number of promotions that led to the content
 * @param runner the runner that may write the volumes of a replica
 * @param fence a counter whose change replaces the publications, and so ends all earlier writers
 * @param losses the sum of the extents' lossy activations that {@code content} accounts for
 * @param count how many points this side has offered or received
 * @param pending the snapshots that are being taken, offered or compared
 * @param points the points that a replica can be promoted to or cloned from, oldest first
 * @param reverts whether a promotion is giving the volumes their newest point back
 */
public record ReplicationState(
        GroupRole role,
        boolean forced,
        long generation,
        long runner,
        long fence,
        Content content,
        long losses,
        long count,
        Optional<ReplicationPoint> pending,
        List<ReplicationPoint> points,
        Optional<CommonPoint> base,
        Optional<PointTransfer> transfer,
        List<ExtentReservation> reserved,
        boolean reverts) {

    /** What the volumes contain. */
    public enum Content {
        /** Nothing has been written. */
        EMPTY,
        /** What clients have written. */
        OWN,
        /** Exactly the newest point. */
        POINT,
        /** Possibly parts of several points. */
        MIXED,
        /** The tables were imported, and may be older than the volumes. */
        UNKNOWN
    }

    /** Copies the lists. */
    public ReplicationState {
        points = List.copyOf(points);
        reserved = List.copyOf(reserved);
    }

    /** Returns the state of a new primary or replica. */
    public static ReplicationState of(GroupRole role) {
        return new ReplicationState(
                role,
                false,
                0,
                0,
                0,
                role == GroupRole.PRIMARY ? Content.OWN : Content.EMPTY,
                0,
                0,
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                false);
    }

    public Optional<ReplicationPoint> newest() {
        return points.isEmpty() ? Optional.empty() : Optional.of(points.getLast());
    }

    /** Returns all points whose snapshots the group needs. */
    public List<ReplicationPoint> held() {
        return Stream.concat(points.stream(), pending.stream()).toList();
    }

    /** Whether the volumes have exactly the content of the common point. */
    public boolean isAtBase() {
        return content == Content.POINT && hasBase();
    }

    /** Whether the newest point is the common one. */
    public boolean hasBase() {
        return base.isPresent()
                && base.map(common -> common.local().point())
                        .equals(newest().map(ReplicationPoint::id));
    }

    /** Requests snapshots, in place of the pending ones. */
    public ReplicationState taking(ReplicationPoint.Kind kind, long atMillis) {
        return copy().with(
                        ReplicationState::pending,
                        Optional.of(new ReplicationPoint(0, kind, atMillis)))
                .with(ReplicationState::count, count + (role.offers() ? 1 : 0))
                .build();
    }

    public ReplicationState withPending(Optional<ReplicationPoint> point) {
        return copy().with(ReplicationState::pending, point).build();
    }

    public ReplicationState withPoints(List<ReplicationPoint> kept) {
        return copy().with(ReplicationState::points, kept).build();
    }

    public ReplicationState withBase(Optional<CommonPoint> common) {
        return copy().with(ReplicationState::base, common).build();
    }

    /** Takes the other cluster's generation, if that is higher. */
    public ReplicationState notBefore(long other) {
        return copy().with(ReplicationState::generation, Math.max(generation, other)).build();
    }

    /** Another runner continues. Its predecessor can no longer write. */
    public ReplicationState claimedBy(long successor) {
        return copy().with(ReplicationState::runner, successor)
                .with(ReplicationState::fence, fence + 1)
                .build();
    }

    /**
     * Begins a transfer. The fence keeps a delayed write of the previous one from overwriting newer
     * data.
     */
    public ReplicationState opened(
            PointMarks source, long sourceGeneration, long atMillis, long nowMillis) {
        PointTransfer begun =
                new PointTransfer(
                        source, atMillis, nowMillis, content == Content.MIXED, Optional.empty());
        return copy().with(ReplicationState::transfer, Optional.of(begun))
                .with(ReplicationState::generation, Math.max(generation, sourceGeneration))
                .with(ReplicationState::fence, fence + 1)
                .build();
    }

    /** Records progress. It must be stored once before the first write. */
    public ReplicationState writing(PointTransfer.Cursor cursor, List<ExtentReservation> space) {
        return copy().with(
                        ReplicationState::transfer, Optional.of(transfer.orElseThrow().at(cursor)))
                .with(ReplicationState::content, Content.MIXED)
                .with(ReplicationState::reserved, space)
                .build();
    }

    /**
     * Ends the transfer for all volumes at once.
     *
     * @param local the marks of the pending point, or of the newest one if nothing had changed
     */
    public ReplicationState committed(PointMarks local) {
        PointMarks counted = new PointMarks(local.point(), count + 1, local.marks(), local.sizes());
        CommonPoint common = new CommonPoint(generation, counted, transfer.orElseThrow().source());
        return pending.map(this::addingPoint)
                .orElseGet(this::copy)
                .with(ReplicationState::count, count + 1)
                .with(ReplicationState::base, Optional.of(common))
                .with(ReplicationState::transfer, Optional.empty())
                .with(ReplicationState::reserved, List.of())
                .build();
    }

    /** Gives the transfer up. The space for undoing it stays reserved. */
    public ReplicationState abandoned() {
        return abandoning().build();
    }

    /**
     * This cluster may have lost writes, so neither the progress nor the content can be trusted.
     */
    public ReplicationState afterLosses(long sum) {
        return sum == losses
                ? this
                : abandoning()
                        .with(ReplicationState::losses, sum)
                        .with(
                                ReplicationState::content,
                                content == Content.POINT ? Content.MIXED : content)
                        .build();
    }

    /**
     * The group has other volumes, whose extents have {@code moreLosses} more lossy activations.
     */
    public ReplicationState withExtents(Set<ExtentId> extents, long moreLosses) {
        return abandoning()
                .with(ReplicationState::losses, losses + moreLosses)
                .with(
                        ReplicationState::reserved,
                        reserved.stream()
                                .filter(space -> extents.contains(space.extent()))
                                .toList())
                .build();
    }

    /** The pending snapshots keep the volumes' content, which may now be overwritten. */
    public ReplicationState preserved() {
        return content == Content.OWN
                ? addingPoint(pending.orElseThrow()).build()
                : copy().with(ReplicationState::pending, Optional.empty())
                        .with(ReplicationState::content, Content.MIXED)
                        .build();
    }

    /** Changes only the role: to demote, or to begin or cancel a planned promotion. */
    public ReplicationState as(GroupRole other) {
        return copy().with(ReplicationState::role, other)
                .with(ReplicationState::forced, false)
                .with(ReplicationState::reverts, reverts && other == GroupRole.PROMOTING)
                .build();
    }

    /** A demoted primary consents to the promotion of its replica, which has the final point. */
    public ReplicationState handedOver() {
        return preserved().as(GroupRole.REPLICA);
    }

    /** A primary gives way after a split brain. */
    public ReplicationState rejoined() {
        return abandoned().as(GroupRole.REPLICA);
    }

    /** Begins a promotion to the newest point, and ends it too if the volumes are consistent. */
    public ReplicationState promoting(boolean byForce) {
        ReplicationState begun =
                abandoning()
                        .with(ReplicationState::role, GroupRole.PROMOTING)
                        .with(ReplicationState::forced, byForce)
                        .with(ReplicationState::reverts, true)
                        .build();
        return content == Content.OWN || content == Content.POINT ? begun.promoted() : begun;
    }

    public ReplicationState promoted() {
        return abandoning()
                .with(ReplicationState::role, GroupRole.PRIMARY)
                .with(ReplicationState::generation, generation + 1)
                .with(ReplicationState::content, Content.OWN)
                .with(ReplicationState::points, List.of())
                .with(ReplicationState::reserved, List.of())
                .with(ReplicationState::reverts, false)
                .build();
    }

    /**
     * Returns the state for imported tables. The volumes may have changed in any way since the
     * export.
     */
    public ReplicationState imported() {
        return abandoning()
                .with(ReplicationState::base, Optional.empty())
                .with(ReplicationState::reserved, List.of())
                .with(ReplicationState::content, role.offers() ? content : Content.UNKNOWN)
                .with(ReplicationState::role, role.offers() ? role : GroupRole.REPLICA)
                .with(ReplicationState::reverts, false)
                .build();
    }

    private Copy<ReplicationState> abandoning() {
        return copy().with(ReplicationState::transfer, Optional.empty())
                .with(ReplicationState::pending, Optional.empty())
                .with(ReplicationState::fence, fence + 1);
    }

    /** Diverged snapshots become the user's as soon as a newer point exists. */
    private Copy<ReplicationState> addingPoint(ReplicationPoint point) {
        Stream<ReplicationPoint> kept =
                points.stream().filter(older -> older.kind() != ReplicationPoint.Kind.DIVERGED);
        return copy().with(ReplicationState::points, Stream.concat(kept, Stream.of(point)).toList())
                .with(ReplicationState::pending, Optional.empty())
                .with(ReplicationState::content, Content.POINT);
    }

    private Copy<ReplicationState> copy() {
        return Copy.of(ReplicationState.class, this);
    }
}
