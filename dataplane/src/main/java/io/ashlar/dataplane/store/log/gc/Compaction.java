package io.ashlar.dataplane.store.log.gc;

import io.ashlar.dataplane.store.log.state.Segments;
import io.ashlar.dataplane.store.log.write.LogTail;
import io.ashlar.dataplane.store.log.write.SpacePolicy;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.function.IntSupplier;

/**
 * Moves what is live to the front of the log, so that its end can be cut off ({@link LogShrinker}).
 * It works while no client asks, and a run has a bounded number of rounds: it ends whatever the
 * segments hold.
 */
public final class Compaction {

    /** A client's request waits for one step at most. */
    private static final long STEP_BYTES = 128 << 10;

    private static final int STEPS_PER_SECOND = 256;

    /** A segment may be emptied twice, each time with a checkpoint and a new place for the tail. */
    private static final int ROUNDS_PER_SEGMENT = 6;

    /** The front has twice the room of what is live, so some of its segments are emptier. */
    private static final double MAX_FRONT_UTILIZATION = 0.6;

    /** What one segment holds may reach into two. */
    private static final int FREE_IN_FRONT = 2;

    private static final int EMPTIED_PER_CHECKPOINT = 8;

    private final Segments segments;
    private final LogTail tail;
    private final SpacePolicy space;
    private final Cleaner cleaner;

    /** Left of this run; 0 if there is none. */
    private long rounds;

    /** Left of this second. */
    private int steps;

    Compaction(Segments segments, LogTail tail, SpacePolicy space, Cleaner cleaner) {
        this.segments = segments;
        this.tail = tail;
        this.space = space;
        this.cleaner = cleaner;
    }

    void begin() {
        rounds = ROUNDS_PER_SEGMENT * (segments.usedUpTo() + 1L);
    }

    boolean running() {
        return rounds > 0;
    }

    /** Another second begins. */
    void resume() {
        steps = STEPS_PER_SECOND;
    }

    /** A client asks: the rest of this second is its. */
    public void pause() {
        steps = 0;
    }

    /**
     * Whether {@link #step} has something to do; while space is short the cleaner has other work.
     */
    boolean busy() {
        return running() && steps > 0 && !space.isShort();
    }

    /**
     * Does a little, while no checkpoint runs.
     *
     * @param freeable how many segments a checkpoint would free
     * @return whether one is to begin
     */
    boolean step(IntSupplier freeable) throws IOException {
        steps--;
        if (cleaner.active()) {
            cleaner.step(Math.min(STEP_BYTES, segments.segmentBytes() / 4), 2 * STEP_BYTES);
            return false;
        }
        rounds--;
        int front = space.front();
        int free = segments.freeBefore(front);
        if (!tail.hasDurableRecord() || (tail.segment() >= front && free > 0)) {
            tail.moveToLowestFree();
            return true;
        }
        int emptied = freeable.getAsInt();
        OptionalInt last = cleaner.last(front, space.maxVictimUtilization());
        if (last.isPresent() && free >= FREE_IN_FRONT && emptied < EMPTIED_PER_CHECKPOINT) {
            cleaner.begin(last.getAsInt());
            return false;
        }
        if (emptied > 0) {
            return true;
        }
        boolean done = last.isEmpty() && tail.segment() < front;
        if (done || !cleaner.pick(Math.min(MAX_FRONT_UTILIZATION, space.maxVictimUtilization()))) {
            rounds = 0;
        }
        return false;
    }
}
