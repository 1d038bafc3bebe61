package io.ashlar.ops.source;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceProgress.Sample;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Takes and checks the samples by which a live import recognizes its source. Half of them are
 * spread over the image before the copy begins, and the others are blocks that have been copied.
 */
public final class SourceSamples {

    /** The number of samples in each half. */
    public static final int HALF = SourceProgress.MAX_SAMPLES / 2;

    private SourceSamples() {}

    /** Takes a sample from each of some equal parts of the image, of data where it finds any. */
    public static List<Sample> take(SourceImage image, UUID salt) {
        long blocks = Blocks.covering(image.bytes());
        long stride = Math.ceilDiv(blocks, HALF);
        List<Sample> samples = new ArrayList<>();
        for (long first = 0; first < blocks; first += stride) {
            int count = (int) Math.min(Math.min(stride, blocks - first), Integer.MAX_VALUE);
            long block =
                    first
                            + image.status(first, count).only(PageImage.DATA).stream()
                                    .mapToInt(BlockRuns.Run::first)
                                    .findFirst()
                                    .orElse(0);
            read(image, block, salt).ifPresent(samples::add);
        }
        return samples;
    }

    /** Returns the sample of the first of these blocks. */
    public static Sample of(long block, Payload blocks, UUID salt) {
        MessageDigest digest = Sha256.digest();
        digest.update(salt.toString().getBytes(StandardCharsets.US_ASCII));
        digest.update(blocks.bytes(), 0, Blocks.SIZE);
        return new Sample(block, ByteBuffer.wrap(digest.digest()).getLong());
    }

    /** A damaged block gives no sample, so that it does not stop the copy of the others. */
    private static Optional<Sample> read(SourceImage image, long block, UUID salt) {
        return image.block(block).map(data -> of(block, data, salt));
    }

    /**
     * Checks that an image is the one whose import has begun.
     *
     * @throws StorageException {@code CONFLICT} if it has another size, or a sample differs
     */
    public static void check(SourceImage image, long bytes, List<Sample> samples, UUID salt) {
        if (image.bytes() != bytes) {
            throw changed("it has %,d bytes, but had %,d".formatted(image.bytes(), bytes));
        }
        for (Sample sample : samples) {
            if (!read(image, sample.block(), salt).orElse(sample).equals(sample)) {
                throw changed("it has other content at offset " + (sample.block() << Blocks.SHIFT));
            }
        }
    }

    private static StorageException changed(String how) {
        return new StorageException(
                ErrorCode.CONFLICT, "the source has changed, so the copy is stopped: " + how);
    }
}
