package io.ashlar.common.crypt;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import java.util.Arrays;

/**
 * Encrypts blocks with AES-256-XTS. Each block is a data unit, numbered by its index in the volume.
 */
record XtsBlocks(Xts xts) implements BlockCipher {

    private static final byte[] ZEROS = new byte[Blocks.SIZE];

    @Override
    public Payload seal(long first, byte[] plain) {
        byte[] sealed = new byte[plain.length];
        for (int at = 0; at < plain.length; at += Blocks.SIZE) {
            xts.encrypt(first + (at >>> Blocks.SHIFT), plain, sealed, at, Blocks.SIZE);
        }
        return Payload.of(sealed);
    }

    @Override
    public byte[] open(long first, Payload kept) {
        byte[] plain = new byte[kept.bytes().length];
        for (int i = 0; i < kept.blocks(); i++) {
            if (!hole(kept, i)) {
                xts.decrypt(first + i, kept.bytes(), plain, i << Blocks.SHIFT, Blocks.SIZE);
            }
        }
        return plain;
    }

    /**
     * Returns whether a block was never written, which its all-zero ciphertext shows. A written
     * block encrypts to zeros with a negligible probability of 2^-32768.
     */
    private static boolean hole(Payload kept, int block) {
        int at = block << Blocks.SHIFT;
        return kept.checksums()[block] == Checksum.ZERO_BLOCK
                && Arrays.equals(kept.bytes(), at, at + Blocks.SIZE, ZEROS, 0, Blocks.SIZE);
    }
}
