package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.store.StoreRequest;

/**
 * What was submitted for a device's next turn, as far as it tells how long that will take.
 *
 * @param writes of clients
 * @param blocks that they write
 * @param others whether there is anything but such writes and syncs
 */
record BatchLoad(int writes, long blocks, boolean syncs, boolean others) {
    static final BatchLoad NONE = new BatchLoad(0, 0, false, false);

    /** More are better written beside the thread that receives the next ones. */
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
