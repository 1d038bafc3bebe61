package io.ashlar.ops.source;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.CompressionSample;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.store.log.StoredSize;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** Estimates the space of an image's data in a compressed volume, from a sample of its blocks. */
public final class CompressedSize {

    /** Twice the sample's standard error, as a share of the plain size. */
    private static final double MARGIN = 0.03;

    private static final int CONCURRENT_READS = 8;

    private final SourceImage image;
    private final CompressionSample sample = new CompressionSample();

    /** Reads the sample. */
    public CompressedSize(SourceImage image) {
        this.image = image;
        long blocks = Blocks.covering(image.bytes());
        for (long next = 0; next < blocks; ) {
            BlockRuns runs = image.status(next, (int) Math.min(blocks - next, Integer.MAX_VALUE));
            for (BlockRuns.Run run : runs.only(PageImage.DATA)) {
                sample.add(next + run.first(), run.count());
            }
            next += runs.blocks();
        }
        sample.unmeasured(Integer.MAX_VALUE).stream()
                .gather(
                        Gatherers.mapConcurrent(
                                CONCURRENT_READS, block -> Map.entry(block, measure(block))))
                .forEach(size -> sample.measured(size.getKey(), size.getValue()));
    }

    private int measure(long block) {
        return image.block(block)
                .map(data -> StoredSize.of(Arrays.copyOf(data.bytes(), Blocks.SIZE)))
                .orElse(Blocks.SIZE);
    }

    /** Returns the space of the data in each extent. */
    public List<Long> of(List<Long> dataBytes, long extentBytes) {
        long blocks = extentBytes >> Blocks.SHIFT;
        return IntStream.range(0, dataBytes.size())
                .mapToObj(extent -> {
                    long plain = dataBytes.get(extent);
                    long stored = sample.storedBytes(plain, extent * blocks, (extent + 1) * blocks);
                    return Math.min(plain, stored + (long) (MARGIN * plain));
                })
                .toList();
    }
}
