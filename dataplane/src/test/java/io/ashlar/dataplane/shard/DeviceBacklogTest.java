package io.ashlar.dataplane.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.StoreRequest;
import org.junit.jupiter.api.Test;

/** Checks that a hung disk cannot make a server buffer an unbounded amount of writes. */
class DeviceBacklogTest {

    @Test
    void refusesWhatIsBeyondItsBoundAndOnlyThat() {
        DeviceBacklog backlog = new DeviceBacklog(100);
        assertTrue(backlog.take(150), "one alone");
        assertFalse(backlog.take(1));
        assertTrue(backlog.take(0), "what brings nothing");
        backlog.give(150);
        assertTrue(backlog.take(60));
        assertTrue(backlog.take(40));
        assertFalse(backlog.take(1));
        backlog.give(60);
        assertTrue(backlog.take(60));
    }

    @Test
    void countsTheBytesOfWrites() {
        Change change = new Change.Data(new BlockRange(0, 2), Payload.zeros(2));
        JournalRecord record = new JournalRecord.Write(new Position(1, 1), change, 0);
        assertEquals(8192, DeviceBacklog.bytes(new StoreRequest.Append(record)));
        assertEquals(0, DeviceBacklog.bytes(new StoreRequest.Sync()));
    }
}
