package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.CompressionSample;
import io.ashlar.dataplane.store.log.StoredSize;
import io.ashlar.metadata.model.VolumeRow;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Estimates {@link StoredBytes} from a sample, for data at another site. Not thread-safe. */
public final class StoredEstimate {

    /** Less data counts with its plain size. */
    private static final long MIN_SAMPLED_BYTES = 8 << 20;

    private final VolumeRow volume;
    private final ExtentBytes plain;
    private final CompressionSample sample = new CompressionSample();

    /** Starts an estimate for data that will be written to this volume. */
    public StoredEstimate(VolumeRow volume) {
        this.volume = volume;
        this.plain = new ExtentBytes(volume);
    }

    /** Adds a range of data, which must follow all earlier ones. */
    public void add(long offset, long length) {
        plain.add(offset, length);
        long first = Blocks.covering(offset);
        sample.add(first, ((offset + length) >> Blocks.SHIFT) - first);
    }

    /** Returns the size before compression. */
    public ExtentBytes plain() {
        return plain;
    }

    /**
     * Returns the space to reserve.
     *
     * @param read returns the blocks at up to {@code maxBlocks} offsets, concatenated
     */
    public ExtentBytes stored(int maxBlocks, Function<List<Long>, byte[]> read) {
        if (!StoredBytes.compresses(volume) || plain.total() < MIN_SAMPLED_BYTES) {
            return plain;
        }
        for (List<Long> blocks = sample.unmeasured(maxBlocks);
                !blocks.isEmpty();
                blocks = sample.unmeasured(maxBlocks)) {
            measure(blocks, read);
        }
        long extentBlocks = volume.extentBytes() >> Blocks.SHIFT;
        List<Long> sizes = plain.toList();
        return new ExtentBytes(
                volume,
                IntStream.range(0, sizes.size())
                        .mapToObj(i ->
                                sample.storedBytes(
                                        sizes.get(i), i * extentBlocks, (i + 1) * extentBlocks))
                        .toList());
    }

    /** Unreadable blocks count with their plain size, because the copy may be what repairs them. */
    private void measure(List<Long> blocks, Function<List<Long>, byte[]> read) {
        try {
            byte[] data = read.apply(blocks.stream().map(block -> block << Blocks.SHIFT).toList());
            for (int i = 0; i < blocks.size(); i++) {
                sample.measured(
                        blocks.get(i),
                        StoredSize.of(
                                Arrays.copyOfRange(data, i * Blocks.SIZE, (i + 1) * Blocks.SIZE)));
            }
        } catch (StorageException e) {
            if (e.code() != ErrorCode.IO) {
                throw e;
            }
            blocks.forEach(block -> sample.measured(block, Blocks.SIZE));
        }
    }
}
