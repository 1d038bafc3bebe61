package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.TestValues.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the sizes that a device reports for its mirrors. */
class MirrorSizesTest {

    private static final MirrorId DENSE = new MirrorId(1);
    private static final MirrorId TRIMMED = new MirrorId(2);

    @TempDir private Path directory;

    @Test
    void areExactForVisitedPagesAndAddUpAfterARestart() {
        Samples.format(directory, "32MiB");
        Map<MirrorId, Long> exact = Map.of(DENSE, 100L * Blocks.SIZE, TRIMMED, 10L * Blocks.SIZE);
        BlockRange written = new BlockRange(0, 100);
        try (LogStore store = LogStore.open(directory, CLUSTER, LogOptions.DEFAULT)) {
            BlockingClient client = new BlockingClient(store);
            for (MirrorId mirror : List.of(DENSE, TRIMMED)) {
                client.create(mirror, mirror.value(), 512);
                for (int seq = 1; seq <= 2; seq++) {
                    byte[] bytes = TestValues.filled(seq, 100 * Blocks.SIZE);
                    client.change(mirror, seq, new Change.Data(written, Payload.of(bytes)));
                }
            }
            client.change(TRIMMED, 3, new Change.Zero(new BlockRange(10, 90), true));
            assertEquals(exact, sizes(store));
        }
        try (LogStore store = LogStore.open(directory, CLUSTER, LogOptions.DEFAULT)) {
            BlockingClient client = new BlockingClient(store);
            assertEquals(
                    110L * Blocks.SIZE,
                    sizes(store).values().stream().mapToLong(Long::longValue).sum());
            client.change(TRIMMED, 4, new Change.Zero(new BlockRange(200, 1), true));
            assertEquals(exact, sizes(store));
        }
    }

    private static Map<MirrorId, Long> sizes(LogStore store) {
        CompletableFuture<Map<MirrorId, Long>> sizes = new CompletableFuture<>();
        store.mirrorSizes(sizes::complete);
        return sizes.join();
    }
}
