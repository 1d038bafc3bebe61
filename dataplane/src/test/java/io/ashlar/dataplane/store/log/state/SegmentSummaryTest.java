package io.ashlar.dataplane.store.log.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.store.log.format.LogPosition;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.Superblock;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SegmentSummaryTest {

    private static final int COUNT = 8;

    private long visits;

    @Test
    void queriesBetweenChangesDoNotScanTheSegments() {
        int count = 223_000;
        SegmentSummary summary =
                new SegmentSummary(
                        new SegmentSummary.Table() {
                            @Override
                            public boolean isEmptied(int segment, long now) {
                                visits++;
                                return false;
                            }

                            @Override
                            public double cleanableUtilization(int segment, long now) {
                                return 0.9;
                            }
                        },
                        count);
        for (int step = 0; step < 100; step++) {
            summary.remove(step);
            summary.add(step);
            assertEquals(0, summary.emptied(5));
            assertEquals(step % 2 == 0, summary.anyCleanable(5, step % 2 == 0 ? 0.97 : 0.85));
        }
        assertTrue(visits < 2L * count, visits + " segments visited");
    }

    @Test
    void theAnswersEqualThoseOfAScanAfterAnyChange() {
        Segments segments =
                new Segments(
                        new Superblock(
                                new DeviceId(new UUID(3, 4)),
                                new ClusterId(new UUID(1, 2)),
                                COUNT << 16,
                                1 << 16,
                                512));
        Random random = new Random(1);
        int[][] counts = new int[3][COUNT];
        long[] cleaned = new long[COUNT];
        long now = 0;
        for (int step = 0; step < 100_000; step++) {
            int segment = random.nextInt(COUNT);
            long at = segments.start(segment) + 512;
            int kind = random.nextInt(3);
            int change = random.nextInt(2) * random.nextInt(6) - counts[kind][segment];
            int action = random.nextInt(40);
            switch (action) {
                case 0 -> segments.use(segment, ++now, 1);
                case 1 -> {
                    cleaned[segment] = segments.generation(segment);
                    segments.cleaned(segment, cleaned[segment]);
                }
                case 2 -> {
                    LogPosition position = new LogPosition(Math.max(0, now - 6), 0, 1);
                    segments.checkpointed(
                            new MapRoot(position, List.of(), List.of(), MapRoot.UNTAGGED));
                }
                default -> {
                    counts[kind][segment] += change;
                    switch (kind) {
                        case 0 -> segments.count(at, 0, change);
                        case 1 -> segments.countTail(at, change);
                        default -> segments.countMap(at, change * 4096);
                    }
                }
            }
            long open = now;
            double full = random.nextDouble(0.5);
            assertEquals(
                    IntStream.range(0, COUNT).anyMatch(i -> segments.cleanable(i, open, full)),
                    segments.anyCleanable(now, full));
            assertEquals(
                    IntStream.range(0, COUNT)
                            .filter(i -> segments.generation(i) != 0)
                            .filter(i -> segments.generation(i) < open)
                            .filter(i -> counts[0][i] + counts[1][i] == 0)
                            .filter(i -> counts[2][i] == 0 || cleaned[i] == segments.generation(i))
                            .count(),
                    segments.emptied(now));
        }
    }
}
