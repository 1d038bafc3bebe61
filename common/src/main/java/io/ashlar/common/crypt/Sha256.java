package io.ashlar.common.crypt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes SHA-256, for checksums of text and for derived names. */
public final class Sha256 {

    private Sha256() {}

    /** Returns a new digest. */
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

    /** Like {@link #hex}, for text in UTF-8. */
    public static String ofText(String text) {
        return hex(text.getBytes(UTF_8));
    }
}
