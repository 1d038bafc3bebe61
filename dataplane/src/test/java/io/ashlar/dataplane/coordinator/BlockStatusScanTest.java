package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.Allocation.Kind;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class BlockStatusScanTest {

    private static final long GIB = 1L << 30;

    private final List<Allocation> answer = new ArrayList<>();
    private final List<ErrorCode> failures = new ArrayList<>();
    private int queries;

    private void survey(long offset, long length, LongFunction<Byte> kinds) {
        answer.clear();
        BlockStatusScan.begin(
                (first, count, reply) -> {
                    queries++;
                    byte[] found = new byte[count];
                    for (int i = 0; i < count; i++) {
                        found[i] = kinds.apply(first + i);
                    }
                    reply.done(found);
                },
                offset,
                length,
                reply());
    }

    private Reply<List<Allocation>> reply() {
        return Reply.of(answer::addAll, (code, _) -> failures.add(code));
    }

    @Test
    void theLargestRequestIsAnsweredInFullIfTheRangeIsEmpty() {
        survey(512, 4 * GIB - 1024, _ -> PageImage.HOLE);
        assertEquals(List.of(new Allocation(4 * GIB - 1024, Kind.HOLE)), answer);
        assertTrue(queries <= 8, "questions: " + queries);
    }

    @Test
    void runsAreMergedAcrossQueries() {
        long data = 100 << 20 >>> Blocks.SHIFT;
        survey(1, GIB, block -> block < data ? PageImage.DATA : PageImage.ZERO);
        assertEquals(
                List.of(
                        new Allocation((100 << 20) - 1, Kind.DATA),
                        new Allocation(GIB - (100 << 20) + 1, Kind.ZERO)),
                answer);
    }

    @Test
    void theScanStopsAfterEnoughRuns() {
        survey(0, 4 * GIB, block -> block % 2 == 0 ? PageImage.DATA : PageImage.HOLE);
        assertEquals(1, queries);
        assertEquals(64 * Blocks.PER_PAGE, answer.size());
    }

    @Test
    void runsFoundBeforeAFailureAreReturned() {
        BlockStatusScan.begin(
                (_, count, reply) -> {
                    if (queries++ == 0) {
                        reply.done(new byte[count]);
                    } else {
                        reply.failed(ErrorCode.IO, "gone");
                    }
                },
                0,
                GIB,
                reply());
        assertEquals(64 << 20, answer.getFirst().length());
        BlockStatusScan.begin((_, _, reply) -> reply.failed(ErrorCode.IO, "gone"), 0, 1, reply());
        assertEquals(List.of(ErrorCode.IO), failures);
    }
}
