package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A device receives a limited number of large resyncs at a time. */
final class StaleListLimitTest {

    private static final long CAPACITY = 64L << 20;
    private static final int EXTENT_BLOCKS = 1 << 22;
    private static final int AT_ONCE = 8;

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private BenchDevice device;

    @BeforeEach
    void startAsManyAsFit() throws IOException {
        Samples.formatAtFullSize(disk, CAPACITY, 2 << 20);
        device = new BenchDevice(disk, Samples.environment("boot-1", () -> 5));
        for (int mirror = 1; mirror <= AT_ONCE; mirror++) {
            assertTrue(starts(mirror, EXTENT_BLOCKS));
        }
        assertFalse(starts(20, EXTENT_BLOCKS));
    }

    private boolean accepts(int mirror, StoreRequest request) {
        StoreAnswer answer = device.settle(new MirrorId(mirror), request);
        disk.forget();
        if (answer instanceof StoreAnswer.Failed failed) {
            assertEquals(ErrorCode.UNAVAILABLE, failed.code(), failed.message());
        }
        return answer instanceof StoreAnswer.Done;
    }

    private boolean starts(int mirror, int blocks) {
        assertTrue(accepts(mirror, new StoreRequest.Create(Samples.label(mirror, EXTENT_BLOCKS))));
        BlockSet stale = TestValues.blocks(new BlockRange(0, blocks));
        return accepts(
                mirror,
                new StoreRequest.Append(
                        new JournalRecord.ResyncStart(new Position(1, 9), stale, List.of())));
    }

    @Test
    void theNextOneStartsWhenAListIsGone() {
        assertTrue(accepts(1, new StoreRequest.Drop()));
        assertTrue(starts(20, EXTENT_BLOCKS));
    }

    @Test
    void interruptedShortAndReturningOnesDoNotWaitForFirstCopies() {
        assertTrue(starts(1, EXTENT_BLOCKS));
        assertTrue(starts(21, EXTENT_BLOCKS / 16));
        assertTrue(accepts(20, Samples.write(1, 1, 0, Samples.payload(1, 1))));
        assertTrue(starts(20, EXTENT_BLOCKS));
    }

    @Test
    void oneMoreStartsIfNothingIsCopied() {
        device.pass(StaleListLimit.STALL_SECONDS);
        PageImage hole =
                new PageImage(0, new int[1], new long[] {1}, new byte[1], Payload.zeros(0));
        assertTrue(accepts(1, new StoreRequest.Append(new JournalRecord.CopyPage(hole))));
        assertFalse(starts(20, EXTENT_BLOCKS));

        device.pass(StaleListLimit.STALL_SECONDS);
        assertTrue(starts(20, EXTENT_BLOCKS));
        assertFalse(starts(21, EXTENT_BLOCKS));
    }

    @Test
    void aFirstCopyForWhichWritesWaitStartsAtOnce() {
        device.admission().exempt(new MirrorId(20)::equals);

        assertTrue(starts(20, EXTENT_BLOCKS));
        assertFalse(starts(21, EXTENT_BLOCKS));
    }
}
