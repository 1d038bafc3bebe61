package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.store.StoreRequest;

/**
 * A summary of the requests that are queued for a device. It is used to predict whether the next
 * batch is short enough to run on the submitting event loop instead of the device thread.
 *
 * @param writes the number of queued client writes
 * @param blocks the total number of blocks in those writes
 * @param syncs whether a sync is queued
 * @param others whether any request other than a client write or a sync is queued
 */
record BatchLoad(int writes, long blocks, boolean syncs, boolean others) {
    static final BatchLoad NONE = new BatchLoad(0, 0, false, false);

    /** Larger batches go to the device thread, so that the event loop can keep receiving. */
    private static final int MAX_WRITES = 16;

    private static final int MAX_BLOCKS = 256;

    BatchLoad and(StoreRequest request) {
        if (request instanceof StoreRequest.Append(JournalRecord.Write write)
                && write.change() instanceof Change.Data data) {
            return new BatchLoad(writes + 1, blocks + data.range().count(), syncs, others);
        }
        boolean sync = request instanceof StoreRequest.Sync;
        return new BatchLoad(writes, blocks, syncs || sync, others || !sync);
    }

    boolean isLight() {
        return writes <= MAX_WRITES && blocks <= MAX_BLOCKS && !others;
    }
}
