package io.ashlar.common.crypt;

import java.security.SecureRandom;
import java.util.Arrays;
import java.util.UUID;

/** The unwrapped encryption key of a volume and all its clones. It exists only in memory. */
public final class VolumeKey {

    /** Two AES-256 keys: the data key and the tweak key of XTS. */
    static final int BYTES = 64;

    private final UUID id;
    private final byte[] secret;

    VolumeKey(UUID id, byte[] secret) {
        this.id = id;
        this.secret = secret;
    }

    /** Generates a new random key. */
    public static VolumeKey random() {
        byte[] secret = new byte[BYTES];
        new SecureRandom().nextBytes(secret);
        return new VolumeKey(UUID.randomUUID(), secret);
    }

    UUID id() {
        return id;
    }

    byte[] secret() {
        return secret;
    }

    /** Returns a new cipher, for use by one thread. */
    public BlockCipher cipher() {
        return new XtsBlocks(new Xts(secret));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof VolumeKey that
                && id.equals(that.id)
                && Arrays.equals(secret, that.secret);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return "key " + id;
    }
}
