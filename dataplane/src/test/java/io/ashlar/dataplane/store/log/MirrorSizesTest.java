package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the sizes that a device reports for its mirrors. */
class MirrorSizesTest {

    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    private static final MirrorId DENSE = new MirrorId(1);
    private static final MirrorId TRIMMED = new MirrorId(2);

    @TempDir private Path directory;

    @Test
    void areExactForVisitedPagesAndAddUpAfterARestart() {
        DeviceFormat.format(
                directory, new DeviceId(new UUID(3, 4)), CLUSTER, ByteSize.parse("32MiB"));
        Map<MirrorId, Long> exact = Map.of(DENSE, 100L * Blocks.SIZE, TRIMMED, 10L * Blocks.SIZE);
        BlockRange written = new BlockRange(0, 100);
        try (LogStore store = LogStore.open(directory, CLUSTER)) {
            for (MirrorId mirror : List.of(DENSE, TRIMMED)) {
                submit(
                        store,
                        mirror,
                        new StoreRequest.Create(
                                new MirrorLabel(
                                        CLUSTER,
                                        new VolumeId(7),
                                        "v",
                                        1 << 22,
                                        new ExtentId(mirror.value()),
                                        0,
                                        512)));
                for (int seq = 1; seq <= 2; seq++) {
                    byte[] bytes = TestValues.filled(seq, 100 * Blocks.SIZE);
                    append(store, mirror, seq, new Change.Data(written, Payload.of(bytes)));
                }
            }
            append(store, TRIMMED, 3, new Change.Zero(new BlockRange(10, 90), true));
            assertEquals(exact, sizes(store));
        }
        try (LogStore store = LogStore.open(directory, CLUSTER)) {
            assertEquals(
                    110L * Blocks.SIZE,
                    sizes(store).values().stream().mapToLong(Long::longValue).sum());
            append(store, TRIMMED, 4, new Change.Zero(new BlockRange(200, 1), true));
            assertEquals(exact, sizes(store));
        }
    }

    private static Map<MirrorId, Long> sizes(LogStore store) {
        CompletableFuture<Map<MirrorId, Long>> sizes = new CompletableFuture<>();
        store.mirrorSizes(sizes::complete);
        return sizes.join();
    }

    private static void append(LogStore store, MirrorId mirror, int seq, Change change) {
        submit(
                store,
                mirror,
                new StoreRequest.Append(
                        new JournalRecord.Write(new Position(1, seq), change, seq - 1)));
    }

    private static void submit(LogStore store, MirrorId mirror, StoreRequest request) {
        CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();
        store.submit(mirror, request, answer::complete);
        assertInstanceOf(StoreAnswer.Done.class, answer.join());
    }
}
