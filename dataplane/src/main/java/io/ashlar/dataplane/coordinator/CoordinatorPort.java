package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentFlush;

/**
 * Gives a coordinator access to the clock, the network and the metadata group. Called on the
 * volume's thread.
 */
public interface CoordinatorPort {

    /** The monotonic clock, in nanoseconds. */
    long now();

    /**
     * Returns the record of when the event loop last heard from each server, and of when the loop
     * itself was paused. The default implementation returns an empty record.
     */
    default Liveness liveness() {
        return new Liveness();
    }

    /**
     * Sends to a mirror on {@code server}, in order. The message is dropped if the link is down.
     */
    void send(ServerId server, ToMirror message);

    /**
     * Proposes a change of an extent's in-sync set. The identical proposal is repeated until the
     * metadata group has answered; then {@code VolumeCoordinator.changed} is called.
     */
    void propose(Command.MemberChange change);

    /**
     * Reports a completed flush. The report reaches the metadata group within seconds, if the group
     * is available.
     */
    default void flushed(ExtentFlush flush) {}

    /**
     * Whether {@link #idle} is supported. If so, coordinators must keep its records valid
     * (protocol.md, "Idle extents").
     */
    default boolean recordsIdleExtents() {
        return false;
    }

    /** Records in the background that an extent is flushed, and has no later change. */
    default void idle(ExtentFlush flush) {}

    /** Reports a snapshot to the metadata group, retrying until it answers. */
    void taken(Command.SnapshotTaken snapshot);

    /**
     * Reports the stage that this volume has reached in a group snapshot. {@code
     * VolumeCoordinator.advanced} is called as soon as all volumes of the group have reached that
     * stage, or {@code givenUp} if the group snapshot is aborted.
     */
    void advance(Command.AdvanceSnapshot step);

    /** Aborts a snapshot, retrying until the metadata group answers. */
    void giveUp(Command.GiveUpSnapshot snapshot);

    /** Called once, when every extent is active. */
    void serving();

    /**
     * Called when the coordinator has stepped down. Unanswered requests get no reply.
     *
     * @param why the reason, for the log
     */
    void resigned(String why);

    /** Reports an event for logs, metrics and tests. */
    void noted(Note note);
}
