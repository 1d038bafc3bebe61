package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.CompressionSample;
import io.ashlar.dataplane.store.log.StoredSize;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.attach.BulkClient;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.function.Supplier;

/**
 * Counts data in the unit of devices and reservations: the bytes that a volume's mirrors store,
 * after compression. It discards the data. Thread-safe.
 */
public final class StoredBytes implements SnapshotCopy.Target {

    /** How many pages are remembered. Forgetting one can only raise the count. */
    private static final int MAX_PAGES = 4096;

    /** The blocks of a page so far, and their saving that does not count yet. */
    private record Page(int blocks, long pendingSaving) {}

    private final VolumeRow volume;
    private final boolean compressed;
    private final int minPageBlocks;
    private final LinkedHashMap<Long, Page> pages = new LinkedHashMap<>();
    private volatile ExtentBytes bytes;

    private StoredBytes(VolumeRow volume, boolean compressed, int minPageBlocks) {

        this.volume = volume;
        this.compressed = compressed;
        this.minPageBlocks = minPageBlocks;
        this.bytes = new ExtentBytes(volume);
    }

    /** Counts what new data will take in a volume with its present setting. */
    public static StoredBytes atMost(VolumeRow volume) {
        return new StoredBytes(volume, compresses(volume), CompressionSample.MIN_PAGE_BLOCKS);
    }

    /** Counts the least that existing data takes, whatever the setting is or was. */
    public static StoredBytes atLeast(VolumeRow volume) {
        StoredSize.requireCodec();
        return new StoredBytes(volume, true, 0);
    }

    /** Counts data before compression, which costs no CPU time. */
    public static StoredBytes plain(VolumeRow volume) {
        return new StoredBytes(volume, false, 0);
    }

    /** Whether devices compress a volume's new data. */
    public static boolean compresses(VolumeRow volume) {
        return VolumeCompression.of(volume.labels()) == VolumeCompression.ZSTD;
    }

    /** Returns the count, which later writes change. */
    public ExtentBytes bytes() {
        return bytes;
    }

    /** Counts ranges of a volume or snapshot, without unreadable blocks, and returns the count. */
    public ExtentBytes read(Supplier<BulkClient> source, SnapshotCopy.Ranges ranges) {
        SnapshotCopy.copy(source, ranges, this, _ -> {}, (_, _, _) -> {});
        return bytes;
    }

    @Override
    public synchronized void begin() {
        pages.clear();
        bytes = new ExtentBytes(volume);
    }

    @Override
    public void write(long offset, byte[] data, int from, int count) {
        bytes.add(offset, count);
        if (!compressed) {
            return;
        }
        long length = Math.min(count, volume.sizeBytes() - offset);
        for (int at = Math.floorMod(-offset, Blocks.SIZE);
                at + Blocks.SIZE <= length;
                at += Blocks.SIZE) {
            byte[] block = Arrays.copyOfRange(data, from + at, from + at + Blocks.SIZE);
            save(offset + at, Blocks.SIZE - StoredSize.of(block));
        }
    }

    private synchronized void save(long offset, int saving) {
        long number = (offset >> Blocks.SHIFT) / Blocks.PER_PAGE;
        Page before = pages.getOrDefault(number, new Page(0, 0));
        long pending = before.pendingSaving + saving;
        if (before.blocks + 1 >= minPageBlocks) {
            bytes.addAt(offset, -pending);
            pending = 0;
        }
        pages.putLast(number, new Page(before.blocks + 1, pending));
        if (pages.size() > MAX_PAGES) {
            pages.pollFirstEntry();
        }
    }

    @Override
    public void zero(long offset, long length) {}

    @Override
    public void flush() {}
}
