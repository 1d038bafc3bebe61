package io.ashlar.dataplane.store.log.gc;

import io.ashlar.dataplane.store.log.state.Segments;
import io.ashlar.dataplane.store.log.write.LogTail;
import io.ashlar.dataplane.store.log.write.SpacePolicy;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.function.IntSupplier;

/**
 * Moves live data into the first segments of the log file (the front), so that {@link LogShrinker}
 * can truncate the file. It runs on the device thread while there are no client requests. A run
 * consists of rounds, such as emptying one segment. The number of rounds is limited in proportion
 * to the log's length, so a run always terminates.
 */
public final class Compaction {

    /** The bytes moved in one step. A client request waits for at most one step. */
    private static final long STEP_BYTES = 128 << 10;

    private static final int STEPS_PER_SECOND = 256;

    /**
     * The rounds allowed per segment. A segment may be cleaned twice, and each time may also take
     * one round for a checkpoint and one for moving the end of the log.
     */
    private static final int ROUNDS_PER_SEGMENT = 6;

    /**
     * The highest utilization of a segment that is cleaned to make room in the front. The front is
     * twice the size of the live data, so some of its segments are always below this limit.
     */
    private static final double MAX_FRONT_UTILIZATION = 0.6;

    /**
     * The number of free segments needed in the front before a segment is moved there, because its
     * live data may span two destination segments.
     */
    private static final int FREE_IN_FRONT = 2;

    private static final int EMPTIED_PER_CHECKPOINT = 8;

    private final Segments segments;
    private final LogTail tail;
    private final SpacePolicy space;
    private final Cleaner cleaner;

    /** The rounds left in this run, or 0 if no run is active. */
    private long rounds;

    /** The steps left in the current second. */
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

    /** Grants the steps for another second. */
    void resume() {
        steps = STEPS_PER_SECOND;
    }

    /** Yields to client requests for the rest of the current second. */
    public void pause() {
        steps = 0;
    }

    /**
     * Returns whether {@link #step} has work. When space is very short, normal cleaning has
     * priority.
     */
    boolean busy() {
        return running() && steps > 0 && !space.isVeryShort() && !cleaner.awaitsRead();
    }

    /**
     * Does one step of compaction. No checkpoint may be running.
     *
     * @param freeable the supplier of the number of segments that a checkpoint would free
     * @return whether the caller should start a checkpoint
     */
    boolean step(IntSupplier freeable) throws IOException {
        steps--;
        if (cleaner.active()) {
            cleaner.stepWithoutBlocking(
                    Math.min(STEP_BYTES, segments.segmentBytes() / 4), 2 * STEP_BYTES);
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
