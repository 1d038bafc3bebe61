package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentFlush;

/** The clock, network and metadata access of a coordinator. Called on the volume's thread. */
public interface CoordinatorPort {

    /** The monotonic clock, in nanoseconds. */
    long now();

    /** Returns the loop's record of other servers and of its own pauses. The default is empty. */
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
     * Reports a completed flush. It reaches the metadata group within seconds, if that is
     * available.
     */
    default void flushed(ExtentFlush flush) {}

    /** Reports a snapshot to the metadata group, retrying until it answers. */
    void taken(Command.SnapshotTaken snapshot);

    /**
     * Reports this volume's stage in a group snapshot. {@code VolumeCoordinator.advanced} is called
     * as soon as all volumes have reached it, or {@code givenUp} if the group is aborted.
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
