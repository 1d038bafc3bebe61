package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.metadata.api.Command;

/**
 * A listener for the events of each epoch in which this server coordinates a volume. A real server
 * logs the events, and the simulator checks them.
 */
public interface LeaseWatcher {

    /** The takeover is starting. No message has been sent yet. */
    void began(ServedEpoch epoch);

    /** The coordinator has stepped down. */
    void ended(ServedEpoch epoch, String why);

    /** The coordinator reported an event. */
    void noted(ServedEpoch epoch, Note note);

    /** A routine step happened, described as text for the log. */
    void happened(ServedEpoch epoch, String what);

    /** A snapshot was aborted. */
    void gaveUp(ServedEpoch epoch, Command.GiveUpSnapshot snapshot);

    /** An invariant was violated. The epoch ends next. */
    void broke(ServedEpoch epoch, Throwable cause);

    /**
     * Called when a client attaches. The client uses the returned volume, which may wrap the given
     * one.
     */
    default AttachedVolume attached(ServedEpoch epoch, AttachedVolume volume) {
        return volume;
    }
}
