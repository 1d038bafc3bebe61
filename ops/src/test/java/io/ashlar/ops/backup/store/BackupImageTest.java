package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.ops.source.SourceImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests random access to a backup, against the content of its snapshot. */
class BackupImageTest {
    private static final long BLOCKS = Blocks.covering(ModelVolume.SIZE);

    private final List<MissingData.Range> skipped = new ArrayList<>();
    private final ModelBackups model = new ModelBackups();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean away;

    private SourceImage open(String name, boolean skipUnreadable) {
        ObjectStore counted =
                new FaultyStore(
                        model.store,
                        FaultyStore.Fault.NONE,
                        _ -> {
                            requests.incrementAndGet();
                            if (away) {
                                throw new StorageException(
                                        ErrorCode.UNAVAILABLE, "the store is away");
                            }
                        });
        Backups backups = model.backups(counted);
        return backups.image(
                model.find(name),
                new FrameCache(16 << 20),
                skipUnreadable ? Optional.of(skipped::add) : Optional.empty());
    }

    private void assertBlocks(String name, long first, Payload blocks) {
        Map<Long, ByteBuffer> content = model.content(name);
        for (int i = 0; i < blocks.blocks(); i++) {
            byte[] expected = new byte[Blocks.SIZE];
            Optional.ofNullable(content.get(first + i))
                    .ifPresent(data -> data.duplicate().get(expected, 0, data.remaining()));
            assertEquals(Payload.of(expected), blocks.slice(i, 1), "block " + (first + i));
        }
    }

    private void assertReads(SourceImage image, String name, long first, int count) {
        SourceImage.Range range = image.read(first, count);
        assertTrue(
                range.first() <= first && range.first() + range.blocks().blocks() >= first + count);
        assertBlocks(name, range.first(), range.blocks());
    }

    @Test
    void everyRangeAndTheBlockStatusEqualTheSnapshot() {
        Random random = new Random(1);
        model.volume.write(0, 0, 300).write(0, Leaf.BLOCKS - 40, 80).write(2, 90, 11);
        model.create("a");
        for (int i = 0; i < 30; i++) {
            model.volume
                    .write(0, random.nextInt(600), 1 + random.nextInt(9))
                    .trim(0, random.nextInt(600), 1 + random.nextInt(9));
        }
        model.create("b");

        try (SourceImage image = open("b", false)) {
            for (long near : List.of(300L, (long) Leaf.BLOCKS, 2L * Leaf.BLOCKS, BLOCKS)) {
                for (int i = 0; i < 10; i++) {
                    long first = near - random.nextInt(300);
                    int count = 1 + random.nextInt(256);
                    assertReads(image, "b", first, count);
                    assertBlocks("b", first, image.readInOrder(first, count));
                }
            }
            Set<Long> data = new TreeSet<>();
            for (long next = 0; next < BLOCKS + 9; ) {
                long first = next;
                BlockRuns runs = image.status(first, 1 + random.nextInt(next < 700 ? 50 : 50_000));
                runs.only(PageImage.DATA)
                        .forEach(run ->
                                LongStream.range(run.first(), run.end())
                                        .forEach(block -> data.add(first + block)));
                next += runs.blocks();
            }
            assertEquals(model.content("b").keySet(), data);
            assertEquals(List.of((long) data.size() * Blocks.SIZE), image.dataBytes(1L << 30));
        }
    }

    @Test
    void theRequestsUntilTheFirstReadDoNotGrowWithTheDataAndAChunkIsFetchedOnce() {
        List<Integer> counts = new ArrayList<>();
        for (int blocks : List.of(256, 2560)) {
            String name = "b" + blocks;
            model.volume.write(0, 0, blocks).write(1, 0, blocks);
            model.create(name);
            requests.set(0);
            try (SourceImage image = open(name, false)) {
                var _ = image.dataBytes(1L << 30);
                assertEquals(64, image.read(70, 1).blocks().blocks());
                counts.add(requests.get());
                assertReads(image, name, 64, 64);
                assertEquals(counts.getLast(), requests.get());
            }
        }
        assertEquals(counts.getFirst(), counts.getLast());
    }

    @Test
    void aStoreThatIsAwayOrEmptyIsNotDamageAndNeverGivesZeros() {
        model.volume.write(0, 0, 200);
        model.create("a");
        try (SourceImage image = open("a", true)) {
            away = true;
            assertEquals(
                    ErrorCode.UNAVAILABLE,
                    assertThrows(StorageException.class, () -> image.read(0, 1)).code());
            away = false;
            assertReads(image, "a", 0, 1);
            model.store.deleteAll(model.store.names(""));
            assertEquals(
                    ErrorCode.UNAVAILABLE,
                    assertThrows(StorageException.class, () -> image.read(150, 1)).code());
        }
    }

    @Test
    void damageFailsOnlyItsBlocksAndIsRecordedForTheNextBackup() {
        model.volume.write(0, 0, 192);
        model.create("a");
        model.store.delete(model.packOf("a", 0, 64));
        model.store.flip(model.packOf("a", 0, 128), -10);

        try (SourceImage image = open("a", false);
                SourceImage skipping = open("a", true)) {
            for (long block : List.of(64L, 128L)) {
                assertEquals(
                        ErrorCode.CORRUPT,
                        assertThrows(StorageException.class, () -> image.read(block, 1)).code());
                assertEquals(Payload.zeros(1), skipping.readInOrder(block, 1));
            }
            assertReads(image, "a", 0, 64);
        }
        assertEquals("262144+524288", MissingData.adding("", skipped));
        assertEquals(1, model.store.names("damaged/").size());
    }

    @Test
    void readsFollowAPruningThatMovesTheData() {
        model.volume.write(0, 0, 640);
        model.create("a");
        for (int chunk = 0; chunk < 10; chunk++) {
            model.volume.trim(0, chunk * 64, 60);
        }
        model.create("b");
        try (SourceImage image = open("b", true)) {
            String before = model.packOf("b", 0, 63);
            prune(model.backups(), ModelVolume.NAME, 1);
            assertNotEquals(before, model.packOf("b", 0, 63));
            assertReads(image, "b", 0, 256);
        }
    }
}
