package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class StoredBytesTest {
    private static final int MIB = 1 << 20;
    private static final long EXTENT = 16 * MIB;
    private static final byte[] TEXT = "compress".repeat(MIB / 8).getBytes(StandardCharsets.UTF_8);
    private static final VolumeRow PLAIN =
            new VolumeRow(
                    new VolumeId(1),
                    "db",
                    2 * EXTENT,
                    EXTENT,
                    List.of(new ExtentId(1), new ExtentId(2)),
                    new VolumePolicy(1, 1),
                    Lease.NEVER);
    private static final VolumeRow COMPRESSED =
            PLAIN.withLabels(Map.of(VolumeCompression.LABEL, "zstd"));

    /** Writes the last 15 blocks of the first extent, and the first 16 of the second. */
    private static List<Long> count(StoredBytes stored) {
        stored.write(EXTENT - 15 * 4096, TEXT, 0, 31 * 4096);
        return stored.bytes().toList();
    }

    @Test
    void newDataCountsAsCompressedOnlyWhereADeviceWillCompressIt() {
        assertEquals(List.of(15 * 4096L, 16 * 512L), count(StoredBytes.atMost(COMPRESSED)));
        assertEquals(List.of(15 * 4096L, 16 * 4096L), count(StoredBytes.atMost(PLAIN)));
    }

    @Test
    void existingDataMayBeCompressedWithoutTheSetting() {
        assertEquals(List.of(15 * 512L, 16 * 512L), count(StoredBytes.atLeast(PLAIN)));
    }

    @Test
    void aRestoreThatBeginsAgainIsCountedOnce() {
        StoredBytes stored = StoredBytes.atMost(COMPRESSED);
        List<Long> first = count(stored);
        stored.begin();
        assertEquals(first, count(stored));
    }

    @Test
    void anEstimateFollowsTheDataOfEachExtent() {
        byte[] random = new byte[4096];
        new SplittableRandom(1).nextBytes(random);
        StoredEstimate estimate = new StoredEstimate(COMPRESSED);
        estimate.add(0, 2 * EXTENT);

        ExtentBytes stored =
                estimate.stored(
                        100,
                        offsets -> {
                            ByteArrayOutputStream blocks = new ByteArrayOutputStream();
                            offsets.forEach(
                                    at -> blocks.write(at < EXTENT ? random : TEXT, 0, 4096));
                            return blocks.toByteArray();
                        });

        assertEquals(List.of(EXTENT, EXTENT / 8), stored.toList());
    }

    private static List<Long> estimateWhileTheFirstExtentFails(ErrorCode code) {
        StoredEstimate estimate = new StoredEstimate(COMPRESSED);
        estimate.add(0, 2 * EXTENT);
        return estimate.stored(
                        1,
                        offsets -> {
                            if (offsets.getFirst() < EXTENT) {
                                throw new StorageException(code, "the read failed");
                            }
                            return TEXT;
                        })
                .toList();
    }

    @Test
    void unreadableSamplesCountAsUncompressed() {
        assertEquals(List.of(EXTENT, EXTENT / 8), estimateWhileTheFirstExtentFails(ErrorCode.IO));
        assertThrows(
                StorageException.class,
                () -> estimateWhileTheFirstExtentFails(ErrorCode.UNAVAILABLE));
    }
}
