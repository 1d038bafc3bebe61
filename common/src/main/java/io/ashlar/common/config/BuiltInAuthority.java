package io.ashlar.common.config;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;

/** Recognizes the files of the built-in certificate authority, without loading Bouncy Castle. */
public final class BuiltInAuthority {

    /** The organization in the names of its CAs. */
    public static final String ORGANIZATION = "Ashlar built-in authority";

    private BuiltInAuthority() {}

    /** Whether a certificate names one of its CAs as the issuer. The signature is not checked. */
    public static boolean issued(X509Certificate certificate) {
        return certificate.getIssuerX500Principal().getName().contains("O=" + ORGANIZATION);
    }

    /** Whether two keys form a pair. */
    public static boolean isPair(PrivateKey secret, PublicKey key) {
        return OwnCertificate.matches(secret, key);
    }

    /** Reads the certificates of a PEM file, which has at least one, or throws {@code INVALID}. */
    public static List<X509Certificate> certificates(Path file) {
        return PemFile.read(file).certificates();
    }
}
