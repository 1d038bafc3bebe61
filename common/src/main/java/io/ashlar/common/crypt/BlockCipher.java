package io.ashlar.common.crypt;

import io.ashlar.common.block.Payload;

/**
 * Converts between the plaintext that clients see and the blocks that mirrors store. Not
 * thread-safe.
 *
 * <p>A stored block of zeros is treated as never written, and is returned as zeros without
 * decryption. Mirrors therefore need not store unwritten blocks.
 */
public interface BlockCipher {

    /** The identity cipher, for volumes that are not encrypted. */
    BlockCipher NONE =
            new BlockCipher() {
                @Override
                public Payload seal(long first, byte[] plain) {
                    return Payload.of(plain);
                }

                @Override
                public byte[] open(long first, Payload kept) {
                    return kept.bytes();
                }
            };

    /**
     * Encrypts whole blocks, and computes the checksums of the result.
     *
     * @param first the index of the first block in the volume
     * @param plain the plaintext, which is not modified; the result may share this array
     */
    Payload seal(long first, byte[] plain);

    /** Decrypts stored blocks. {@code first} is the index of the first block in the volume. */
    byte[] open(long first, Payload kept);
}
