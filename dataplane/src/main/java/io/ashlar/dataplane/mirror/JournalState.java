package io.ashlar.dataplane.mirror;

import io.ashlar.common.block.BlockSet;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;

/**
 * What the mirror knows of its journal: how far it was submitted, how far the device has answered,
 * and which blocks are stale. Submission runs ahead of the answers; only answered appends count.
 */
final class JournalState {

    private Position submitted;
    private Position appended;
    private int inFlight;
    private final BlockSet stale;
    private long floor;

    /** Whether there are snapshots, or have been: then a write does not bring all of a block. */
    private boolean hasSnapshots;

    JournalState(Position last, BlockSet stale, boolean hasSnapshots) {
        this.submitted = last;
        this.appended = last;
        this.stale = stale;
        this.hasSnapshots = hasSnapshots;
    }

    /** Whether there are snapshots, or have been. */
    boolean hasSnapshots() {
        return hasSnapshots;
    }

    /** The seq that the next write must have. */
    long nextSeq() {
        return submitted.seq() + 1;
    }

    /** An append is handed to the device. */
    void submit(JournalRecord record) {
        inFlight++;
        switch (record) {
            case JournalRecord.Write write -> {
                submitted = write.position();
                raiseFloor(write.floor());
            }
            case JournalRecord.ResyncStart start -> submitted = start.start();
            case JournalRecord.CopyPage _, JournalRecord.Repair _ -> {}
        }
    }

    /** The device has it. */
    void appended(JournalRecord record) {
        switch (record) {
            case JournalRecord.Write write -> {
                appended = write.position();
                hasSnapshots |= write.change() instanceof Change.Snapshot;
                if (!hasSnapshots) {
                    stale.remove(write.change().range());
                }
            }
            case JournalRecord.ResyncStart start -> {
                appended = start.start();
                floor = start.start().seq();
                hasSnapshots = !start.cuts().isEmpty();
                stale.clear();
                stale.addAll(start.stale());
            }
            case JournalRecord.CopyPage copy ->
                    stale.removePage(copy.image().page(), copy.image().mask());
            case JournalRecord.Repair _ -> {}
        }
        answered();
    }

    /** The device refused it, and with it every later write that was under way. */
    void refused() {
        answered();
    }

    /** Refusals may overtake successes: only when all are answered it is known where the end is. */
    private void answered() {
        inFlight--;
        if (inFlight == 0) {
            submitted = appended;
        }
    }

    /** Whether the device has answered everything. */
    boolean drained() {
        return inFlight == 0;
    }

    /** Position of the newest answered change. */
    Position last() {
        return appended;
    }

    BlockSet stale() {
        return stale;
    }

    void raiseFloor(long seq) {
        floor = Math.max(floor, seq);
    }

    long floor() {
        return floor;
    }
}
