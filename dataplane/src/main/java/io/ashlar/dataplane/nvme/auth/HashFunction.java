package io.ashlar.dataplane.nvme.auth;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The hash functions of DH-HMAC-CHAP, in order of preference. */
enum HashFunction {
    SHA_256(1, 32),
    SHA_384(2, 48),
    SHA_512(3, 64);

    private final int id;
    private final int bytes;

    HashFunction(int id, int bytes) {
        this.id = id;
        this.bytes = bytes;
    }

    static Optional<HashFunction> withId(int id) {
        return Stream.of(values()).filter(hash -> hash.id == id).findFirst();
    }

    /** The identifier in messages and in the text of a secret. */
    int id() {
        return id;
    }

    /** The length of a digest, and therefore of challenges and responses. */
    int bytes() {
        return bytes;
    }

    byte[] digest(byte[] data) {
        try {
            return MessageDigest.getInstance("SHA-" + bytes * Byte.SIZE).digest(data);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK has no " + this, e);
        }
    }

    /** Returns the HMAC of the concatenated parts. */
    byte[] hmac(byte[] key, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bytes * Byte.SIZE);
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            for (byte[] part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK has no HMAC with " + this, e);
        }
    }
}
