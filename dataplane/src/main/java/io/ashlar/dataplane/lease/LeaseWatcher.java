package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.metadata.api.Command;

/**
 * Sees what becomes of each epoch and decides nothing: a server's log, the simulator's checkers.
 */
public interface LeaseWatcher {

    /** The takeover begins; nothing was sent yet. */
    void began(ServedEpoch epoch);

    /** The coordinator has stepped down. */
    void ended(ServedEpoch epoch, String why);

    /** The coordinator reports something. */
    void noted(ServedEpoch epoch, Note note);

    /** A step of the usual course, in words. */
    void happened(ServedEpoch epoch, String what);

    /** A snapshot is not taken. */
    void gaveUp(ServedEpoch epoch, Command.GiveUpSnapshot snapshot);

    /** An invariant is broken; the epoch ends next. */
    void broke(ServedEpoch epoch, Throwable cause);

    /** A client attaches; it gets what this returns, so that its requests can be watched. */
    default AttachedVolume attached(ServedEpoch epoch, AttachedVolume volume) {
        return volume;
    }
}
