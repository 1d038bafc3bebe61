package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.store.StoreRequest;

/**
 * What was submitted for a device's next turn, as far as it tells how long that will take.
 *
 * @param blocks that clients write
 * @param others whether there is anything but such writes and syncs
 */
record Load(long blocks, boolean syncs, boolean others) {
    static final Load NONE = new Load(0, false, false);

    /** More are better written beside the thread that receives the next ones. */
    private static final int FEW_BLOCKS = 16;

    Load and(StoreRequest request) {
        if (request instanceof StoreRequest.Append(JournalRecord.Write write)
                && write.change() instanceof Change.Data data) {
            return new Load(blocks + data.range().count(), syncs, others);
        }
        boolean sync = request instanceof StoreRequest.Sync;
        return new Load(blocks, syncs || sync, others || !sync);
    }

    boolean isLight() {
        return blocks <= FEW_BLOCKS && !others;
    }
}
