package io.ashlar.metadata.model.replication;

import io.ashlar.common.id.ExtentId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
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
        return change(next -> {
            next.pending = Optional.of(new ReplicationPoint(0, kind, atMillis));
            next.count += role.offers() ? 1 : 0;
        });
    }

    public ReplicationState withPending(Optional<ReplicationPoint> point) {
        return change(next -> next.pending = point);
    }

    public ReplicationState withPoints(List<ReplicationPoint> kept) {
        return change(next -> next.points = kept);
    }

    public ReplicationState withBase(Optional<CommonPoint> common) {
        return change(next -> next.base = common);
    }

    /** Takes the other cluster's generation, if that is higher. */
    public ReplicationState notBefore(long other) {
        return change(next -> next.generation = Math.max(generation, other));
    }

    /** Another runner continues. Its predecessor can no longer write. */
    public ReplicationState claimedBy(long successor) {
        return change(next -> {
            next.runner = successor;
            next.fence++;
        });
    }

    /**
     * Begins a transfer. The fence keeps a delayed write of the previous one from overwriting newer
     * data.
     */
    public ReplicationState opened(
            PointMarks source, long sourceGeneration, long atMillis, long nowMillis) {
        return change(next -> {
            next.transfer =
                    Optional.of(
                            new PointTransfer(
                                    source,
                                    atMillis,
                                    nowMillis,
                                    content == Content.MIXED,
                                    Optional.empty()));
            next.generation = Math.max(generation, sourceGeneration);
            next.fence++;
        });
    }

    /** Records progress. It must be stored once before the first write. */
    public ReplicationState writing(PointTransfer.Cursor cursor, List<ExtentReservation> space) {
        return change(next -> {
            next.transfer = Optional.of(transfer.orElseThrow().at(cursor));
            next.content = Content.MIXED;
            next.reserved = space;
        });
    }

    /**
     * Ends the transfer for all volumes at once.
     *
     * @param local the marks of the pending point, or of the newest one if nothing had changed
     */
    public ReplicationState committed(PointMarks local) {
        return change(next -> {
            pending.ifPresent(next::addPoint);
            next.count++;
            next.base =
                    Optional.of(
                            new CommonPoint(
                                    generation,
                                    new PointMarks(
                                            local.point(),
                                            next.count,
                                            local.marks(),
                                            local.sizes()),
                                    transfer.orElseThrow().source()));
            next.transfer = Optional.empty();
            next.reserved = List.of();
        });
    }

    /** Gives the transfer up. The space for undoing it stays reserved. */
    public ReplicationState abandoned() {
        return change(next -> {
            next.transfer = Optional.empty();
            next.pending = Optional.empty();
            next.fence++;
        });
    }

    /**
     * This cluster may have lost writes, so neither the progress nor the content can be trusted.
     */
    public ReplicationState afterLosses(long sum) {
        return sum == losses
                ? this
                : abandoned()
                        .change(next -> {
                            next.losses = sum;
                            next.content = content == Content.POINT ? Content.MIXED : content;
                        });
    }

    /**
     * The group has other volumes, whose extents have {@code moreLosses} more lossy activations.
     */
    public ReplicationState withExtents(Set<ExtentId> extents, long moreLosses) {
        return abandoned()
                .change(next -> {
                    next.losses += moreLosses;
                    next.reserved =
                            reserved.stream()
                                    .filter(space -> extents.contains(space.extent()))
                                    .toList();
                });
    }

    /** The pending snapshots keep the volumes' content, which may now be overwritten. */
    public ReplicationState preserved() {
        return change(next -> {
            if (content == Content.OWN) {
                next.addPoint(pending.orElseThrow());
            } else {
                next.pending = Optional.empty();
                next.content = Content.MIXED;
            }
        });
    }

    /** Changes only the role: to demote, or to begin or cancel a planned promotion. */
    public ReplicationState as(GroupRole other) {
        return change(next -> {
            next.role = other;
            next.forced = false;
        });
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
                abandoned()
                        .change(next -> {
                            next.role = GroupRole.PROMOTING;
                            next.forced = byForce;
                            next.reverts = true;
                        });
        return content == Content.OWN || content == Content.POINT ? begun.promoted() : begun;
    }

    public ReplicationState promoted() {
        return abandoned()
                .change(next -> {
                    next.role = GroupRole.PRIMARY;
                    next.generation++;
                    next.content = Content.OWN;
                    next.points = List.of();
                    next.reserved = List.of();
                });
    }

    /**
     * Returns the state for imported tables. The volumes may have changed in any way since the
     * export.
     */
    public ReplicationState imported() {
        return abandoned()
                .change(next -> {
                    next.base = Optional.empty();
                    next.reserved = List.of();
                    next.content = role.offers() ? content : Content.UNKNOWN;
                    next.role = role.offers() ? role : GroupRole.REPLICA;
                });
    }

    private ReplicationState change(Consumer<Draft> change) {
        Draft next = new Draft(this);
        change.accept(next);
        return new ReplicationState(
                next.role,
                next.forced,
                next.generation,
                next.runner,
                next.fence,
                next.content,
                next.losses,
                next.count,
                next.pending,
                next.points,
                next.base,
                next.transfer,
                next.reserved,
                next.reverts && next.role == GroupRole.PROMOTING);
    }

    private static final class Draft {
        GroupRole role;
        boolean forced;
        long generation;
        long runner;
        long fence;
        Content content;
        long losses;
        long count;
        Optional<ReplicationPoint> pending;
        List<ReplicationPoint> points;
        Optional<CommonPoint> base;
        Optional<PointTransfer> transfer;
        List<ExtentReservation> reserved;
        boolean reverts;

        Draft(ReplicationState state) {
            role = state.role;
            forced = state.forced;
            generation = state.generation;
            runner = state.runner;
            fence = state.fence;
            content = state.content;
            losses = state.losses;
            count = state.count;
            pending = state.pending;
            points = state.points;
            base = state.base;
            transfer = state.transfer;
            reserved = state.reserved;
            reverts = state.reverts;
        }

        /** Diverged snapshots become the user's as soon as a newer point exists. */
        void addPoint(ReplicationPoint point) {
            points =
                    Stream.concat(
                                    points.stream()
                                            .filter(older ->
                                                    older.kind() != ReplicationPoint.Kind.DIVERGED),
                                    Stream.of(point))
                            .toList();
            pending = Optional.empty();
            content = Content.POINT;
        }
    }
}
