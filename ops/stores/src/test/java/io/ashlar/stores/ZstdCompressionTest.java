package io.ashlar.stores;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.objects.Compression;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZstdCompressionTest {

    private final Compression zstd =
            ServiceLoader.load(Compression.class).findFirst().orElseThrow();

    @Test
    void restoresWhatItMadeSmaller() {
        assertInstanceOf(ZstdCompression.class, zstd);
        byte[] bytes = new byte[1 << 18];
        Arrays.fill(bytes, 1000, 70_000, (byte) 7);
        ByteBuffer small = zstd.compress(bytes);
        assertTrue(small.capacity() < 1000);
        ByteBuffer later = ByteBuffer.allocate(small.limit() + 8).putInt(0).put(small);
        assertArrayEquals(
                bytes,
                zstd.decompress(
                        later.flip().slice(2, later.limit() - 2).position(2), bytes.length));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 512, 2048})
    void randomDataShrinksByTheZerosInEachBlock(int zeros) {
        byte[] bytes = new byte[1 << 18];
        new Random(1).nextBytes(bytes);
        for (int end = 4096; end <= bytes.length; end += 4096) {
            Arrays.fill(bytes, end - zeros, end, (byte) 0);
        }
        ByteBuffer small = zstd.compress(bytes);
        assertEquals(1 - zeros / 4096.0, (double) small.limit() / bytes.length, 0.01);
        assertArrayEquals(bytes, zstd.decompress(small, bytes.length));
    }

    @Test
    void refusesWhatIsDamagedOrOfAnotherSize() {
        ByteBuffer small = zstd.compress(new byte[5000]);
        assertThrows(IllegalArgumentException.class, () -> zstd.decompress(small, 4999));
        assertThrows(IllegalArgumentException.class, () -> zstd.decompress(small, 5001));
        assertThrows(
                IllegalArgumentException.class, () -> zstd.decompress(small.position(1), 5000));
    }
}
