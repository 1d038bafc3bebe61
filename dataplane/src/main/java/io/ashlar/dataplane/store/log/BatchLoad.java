package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.store.StoreRequest;

/**
 * A summary of the requests queued for a device's next turn, used to predict whether the turn is
 * short.
 *
 * @param writes the number of client writes
 * @param blocks the number of blocks that they write
 * @param syncs whether there is a sync
 * @param others whether there is any other request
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
