package io.ashlar.dataplane.store.log.write;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.MirrorId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CacheBypassTest {
    private static final MirrorId UNREAD = new MirrorId(1);
    private static final MirrorId READ = new MirrorId(2);
    private static final int LONG = 64 << 10;
    private static final int FRAME = 168;

    private final CacheBypass bypass = new CacheBypass();

    @BeforeEach
    void oneMirrorIsNotRead() {
        bypass.expectReads(UNREAD, false);
    }

    private boolean takes(int recordBytes, MirrorId... records) {
        for (MirrorId mirror : records) {
            bypass.recordAppend(mirror, recordBytes);
        }
        return bypass.bypasses(records.length * (recordBytes + FRAME));
    }

    @Test
    void aLargeBatchBypassesTheCacheUnlessReadsAreExpected() {
        assertTrue(takes(LONG, UNREAD, UNREAD));
        assertFalse(takes(LONG, READ, READ));
        assertFalse(takes(LONG, UNREAD, UNREAD, READ));
        bypass.expectReads(UNREAD, true);
        assertFalse(takes(LONG, UNREAD, UNREAD));
    }

    @Test
    void aLongStreamBypassesTheCacheUntilItsMirrorIsRead() {
        for (int round = 0; round < 2; round++) {
            for (long bytes = 0; bytes < CacheBypass.STREAM_BYTES; bytes += 2 * LONG) {
                assertFalse(takes(LONG, READ, READ));
            }
            assertTrue(takes(LONG, READ, READ));
            bypass.expectReads(READ, true);
        }
    }

    @Test
    void shortRecordsStayInTheCacheHoweverManyTheyAre() {
        for (int i = 0; i < 100; i++) {
            bypass.recordAppend(UNREAD, 4096);
        }
        assertFalse(bypass.bypasses(100 * 4096));
    }

    @Test
    void aLoneWriterGetsTheCacheBack() {
        assertFalse(takes(LONG, UNREAD));
        assertTrue(takes(LONG, UNREAD, UNREAD));
        for (int i = 0; i < CacheBypass.FOLLOWERS; i++) {
            assertTrue(takes(LONG, UNREAD));
        }
        assertFalse(takes(LONG, UNREAD));
    }
}
