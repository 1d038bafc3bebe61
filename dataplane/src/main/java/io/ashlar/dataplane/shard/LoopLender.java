package io.ashlar.dataplane.shard;

import io.ashlar.dataplane.loop.GuardedLoop;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.store.Lender;
import io.netty.channel.EventLoop;

/**
 * Lends a shard's thread to devices for inline I/O (threads.md). The thread may also wait for a
 * sync, but only while the shard sees nothing but consecutive writes to one extent: any other
 * client would be delayed by each sync. Runs on the shard's loop.
 */
final class LoopLender implements Lender {
    /** After this many consecutive writes, the shard is assumed to have a single writer. */
    static final int SINGLE_WRITER_STREAK = 16;

    private final EventLoop loop;
    private long seq;
    private long streak;

    LoopLender(EventLoop loop) {
        this.loop = loop;
    }

    /**
     * Observes a request to a mirror, sent or received. The same write is seen once for each
     * mirror.
     */
    void saw(MirrorRequest request) {
        if (request instanceof MirrorRequest.Write write) {
            long step = write.record().position().seq() - seq;
            seq += step;
            streak = step == 0 || step == 1 ? streak + step : 0;
        } else if (!(request instanceof MirrorRequest.Flush || request.routine())) {
            sawAnother();
        }
    }

    /** Records work for another client, which ends the streak. */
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
