package io.ashlar.common.crypt;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** SHA-256, for checksums of texts and for names made of other names. */
public final class Sha256 {

    private Sha256() {}

    /** A new one. */
    public static MessageDigest digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no SHA-256", e);
        }
    }

    /** The digest as 64 hexadecimal digits. */
    public static String hex(byte[] text) {
        return HexFormat.of().formatHex(digest().digest(text));
    }
}
