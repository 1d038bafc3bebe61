package io.ashlar.dataplane.coordinator;

import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.FlushedPosition;

/**
 * Reports the seq at which an extent is flushed and idle, and acknowledges no later change until
 * the next seq is durable (protocol.md, "Idle extents"). A mirror that ends at the reported seq
 * after a power failure therefore has every acknowledged change.
 */
final class IdlePoint {

    private final ExtentState state;
    private final Writes writes;
    private final Flushes flushes;

    /** The last seq that this coordinator has reported; -1 for none. */
    private long reported = -1;

    IdlePoint(ExtentState state, Writes writes, Flushes flushes) {
        this.state = state;
        this.writes = writes;
        this.flushes = flushes;
    }

    /** Returns the reply for a new change, which waits for a sync if it has to. */
    Reply<Done> guard(Reply<Done> reply) {
        // An earlier coordinator may have reported any seq before this epoch.
        long next = Math.max(reported + 1, writes.firstSeq());
        return flushes.isDurable(next) || !state.port.recordsIdleExtents()
                ? reply
                : Reply.then(_ -> flushes.makeDurable(next, reply), reply);
    }

    /** Reports the last seq, if it is new and a requested flush has covered it. */
    void report() {
        long last = writes.lastSeq();
        if (last != reported
                && !writes.inFlight()
                && (last == 0 || flushes.canBeSkipped())
                && state.port.recordsIdleExtents()) {
            reported = last;
            state.port.idle(
                    new ExtentFlush(state.extent(), state.epoch, new FlushedPosition(0, last)));
        }
    }
}
