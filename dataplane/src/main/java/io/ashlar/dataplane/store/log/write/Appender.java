package io.ashlar.dataplane.store.log.write;

import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.state.MirrorState;
import java.io.IOException;

/**
 * Appends records that change a mirror. A running checkpoint must store the block map as it was
 * when the checkpoint began. So if the record changes a map page that the checkpoint has not stored
 * yet, that page is stored first. The record is then appended to the log, and applied to the
 * mirror's in-memory state. Runs on the device thread.
 */
public final class Appender {

    private final LogTail tail;
    private final Checkpoint checkpoint;
    private long changes;

    public Appender(LogTail tail, Checkpoint checkpoint) {
        this.tail = tail;
        this.checkpoint = checkpoint;
    }

    public void append(MirrorState mirror, LogRecord record, byte[] payload) throws IOException {
        checkpoint.prepare(mirror, record);
        Replay.apply(mirror, record, tail.append(record, payload), tail.tagBytes());
        changes++;
    }

    /** Counts a map change that has no log record, such as reclaiming a dropped mirror. */
    public void changed() {
        changes++;
    }

    /**
     * Returns the number of changes so far. A checkpoint frees nothing unless this has increased.
     */
    public long changes() {
        return changes;
    }
}
