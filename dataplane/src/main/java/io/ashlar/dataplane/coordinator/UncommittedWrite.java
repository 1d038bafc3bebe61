package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;

/**
 * A write that has a sequence number, but still waits for the acknowledgement of at least one
 * mirror.
 */
record UncommittedWrite(JournalRecord.Write record, long sequencedAt, Reply<Done> reply) {

    long seq() {
        return record.position().seq();
    }

    BlockRange range() {
        return record.change().range();
    }
}
