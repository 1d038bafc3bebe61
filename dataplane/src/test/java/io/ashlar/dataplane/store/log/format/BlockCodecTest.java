package io.ashlar.dataplane.store.log.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import org.junit.jupiter.api.Test;

class BlockCodecTest {
    private final byte[] block = "0123456789abcdef".repeat(256).getBytes(UTF_8);
    private final int checksum = Checksum.ofBlock(block, 0);
    private final byte[] stored = BlockCodec.encode(block, 0, checksum);

    @Test
    void everyFlippedBitIsFound() {
        byte[] result = new byte[Blocks.SIZE];
        for (int bit = 0; bit < stored.length * 8; bit++) {
            byte[] damaged = stored.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertFalse(BlockCodec.decode(damaged, 0, damaged.length, checksum, result, 0));
        }
        assertTrue(BlockCodec.decode(stored, 0, BlockCodec.UNIT, checksum, result, 0));
        assertArrayEquals(block, result);
    }

    @Test
    void anIntactBlockDoesNotPassForAnother() {
        assertFalse(BlockCodec.isIntact(stored, 0, stored.length, checksum + 1));
    }

    @Test
    void aBlockThatDoesNotDecodeToItsChecksumStaysPlain() {
        assertArrayEquals(block, BlockCodec.encode(block, 0, checksum + 1));
    }
}
