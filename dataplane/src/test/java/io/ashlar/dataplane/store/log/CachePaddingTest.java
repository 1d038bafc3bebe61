package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.CachePadding.FOLIO_BYTES;
import static io.ashlar.dataplane.store.log.CachePadding.PAGE_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CachePaddingTest {
    private static final int RECORD = 4608;
    private static final long ROOM = Long.MAX_VALUE;

    private final CachePadding padding = new CachePadding();
    private long at;

    /** Appends up to that place; returns the folios that were filled with zeros. */
    private List<Long> appendUpTo(long end, int bytes, long room) {
        List<Long> filled = new ArrayList<>();
        for (; at + bytes <= end; at += bytes) {
            int zeros = padding.zerosBehind(at, bytes, room);
            long to = at + bytes + zeros;
            assertEquals(0, to % PAGE_BYTES);
            if (zeros >= PAGE_BYTES) {
                assertTrue(zeros <= room && to % FOLIO_BYTES == 0);
                filled.add(to / FOLIO_BYTES - 1);
            }
        }
        return filled;
    }

    @Test
    void aRunOfSmallBatchesFillsEachFolioOnceUntilASync() {
        assertEquals(List.of(2L, 3L, 4L), appendUpTo(5L * FOLIO_BYTES - RECORD, RECORD, ROOM));
        padding.synced();
        assertEquals(List.of(7L), appendUpTo(8L * FOLIO_BYTES, RECORD, ROOM));
    }

    @Test
    void largeBatchesFillTheirLastPageOnly() {
        assertEquals(List.of(), appendUpTo(9L * FOLIO_BYTES, 8 * RECORD, ROOM));
    }

    @Test
    void noZerosGoBeyondTheRoom() {
        assertEquals(List.of(), appendUpTo(9L * FOLIO_BYTES, RECORD, FOLIO_BYTES / 2));
    }
}
