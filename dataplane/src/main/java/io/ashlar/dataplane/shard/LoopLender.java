package io.ashlar.dataplane.shard;

import io.ashlar.dataplane.loop.GuardedLoop;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.store.Lender;
import io.netty.channel.EventLoop;

/**
 * Lets devices run short writes directly on a shard's event loop thread (threads.md). A device may
 * also run a sync on that thread, but only while the shard's recent traffic consists of consecutive
 * writes to one extent, which suggests a single client. If the shard had several clients, each sync
 * for one of them would delay all the others. Runs on the shard's loop.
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
     * Updates the count of consecutive writes with a mirror request that the shard sent or
     * received. The shard sees the same write once for each mirror, and counts it only once.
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

    /**
     * Records work other than the single writer's writes and flushes, which resets the count of
     * consecutive writes.
     */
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
