package io.ashlar.dataplane.shard;

import io.ashlar.dataplane.loop.GuardedLoop;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.store.Lender;
import io.netty.channel.EventLoop;

/**
 * Lends a shard's thread to devices. It has time for a sync while it sees nothing but the writes of
 * one extent, one after the other: any other client would wait for each sync. On the loop.
 */
final class LoopLender implements Lender {
    /** Writes in a row. */
    static final int SINGLE_WRITER_STREAK = 16;

    private final EventLoop loop;
    private long seq;
    private long streak;

    LoopLender(EventLoop loop) {
        this.loop = loop;
    }

    /** A request goes to a mirror, or comes to one: a write is seen several times. */
    void saw(MirrorRequest request) {
        if (request instanceof MirrorRequest.Write write) {
            long step = write.record().position().seq() - seq;
            seq += step;
            streak = step == 0 || step == 1 ? streak + step : 0;
        } else if (!(request instanceof MirrorRequest.Flush || request.routine())) {
            sawAnother();
        }
    }

    /** The loop works for another client. */
    void sawAnother() {
        streak = 0;
    }

    @Override
    public boolean lend(Runnable work) {
        return loop instanceof GuardedLoop guarded && guarded.lend(work);
    }

    @Override
    public boolean hasTime() {
        return streak >= SINGLE_WRITER_STREAK;
    }
}
