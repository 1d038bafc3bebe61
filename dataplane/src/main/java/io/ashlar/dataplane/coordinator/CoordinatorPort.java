package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentFlush;

/** What a coordinator needs of the world. Called on the volume's one thread. */
public interface CoordinatorPort {

    /** The monotonic clock, in nanoseconds. */
    long now();

    /** What the loop knows of other servers and of its own pauses; by default nothing. */
    default Liveness liveness() {
        return new Liveness();
    }

    /** Sends to a mirror on {@code server}, in order; silently dropped if its link is down. */
    void send(ServerId server, ToMirror message);

    /**
     * Proposes a change of an extent's in-sync set. The identical proposal is repeated until the
     * metadata group has answered; then {@code VolumeCoordinator.changed} is called.
     */
    void propose(Command.MemberChange change);

    /** A flush has completed. The metadata group is told within seconds, if it can be reached. */
    default void flushed(ExtentFlush flush) {}

    /** Tells the metadata group of a snapshot, again and again until it has heard. */
    void taken(Command.SnapshotTaken snapshot);

    /**
     * Tells the metadata group how far a snapshot of several volumes is here. When all volumes are
     * as far, {@code VolumeCoordinator.advanced} is called, at once; {@code givenUp}, if they never
     * will be.
     */
    void advance(Command.AdvanceSnapshot step);

    /** Has a snapshot given up, again and again until the metadata group has heard. */
    void giveUp(Command.GiveUpSnapshot snapshot);

    /** Every extent serves; called once. */
    void serving();

    /**
     * The coordinator has stepped down: requests without a reply get none.
     *
     * @param why for the log
     */
    void resigned(String why);

    /** Something happened that operators and tests want to know. */
    void noted(Note note);
}
