package io.ashlar.ops.snapshot;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SpooledRunsTest {

    @Test
    void rangesBeyondItsMemoryCanBeReadRepeatedly() {
        List<SnapshotDiffReport.Run> runs =
                IntStream.rangeClosed(0, 2 * SpooledRuns.PAGE_RUNS)
                        .mapToObj(
                                i -> new SnapshotDiffReport.Run((long) i << 28, i + 1, i % 3 == 0))
                        .toList();
        try (SpooledRuns spooled = new SpooledRuns()) {
            spooled.addAll(runs);
            assertIterableEquals(runs, spooled);
            assertIterableEquals(runs, spooled);
        }
    }
}
