package io.ashlar.dataplane.store.log.state;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VersionCountsTest {
    /** A server may have thousands of such mirrors in a heap of 256 MiB. */
    @Test
    void snapshotsWithoutOldVersionsTakeLittleMemory() {
        List<Cut> cuts =
                IntStream.rangeClosed(1, 250)
                        .mapToObj(n -> new Cut(new SnapshotId(n), new Position(1, n)))
                        .toList();
        new VersionCounts().snapshots(cuts); // loads the classes
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = thread.getCurrentThreadAllocatedBytes();
        new VersionCounts().snapshots(cuts);
        long bytes = thread.getCurrentThreadAllocatedBytes() - before;
        assertTrue(bytes < 40_000, bytes + " bytes");
    }
}
