package io.ashlar.ops.authority;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/** Generates P-256 keys, and converts keys and certificates to and from PEM (RFC 7468). */
final class Pem {

    private Pem() {}

    static KeyPair newKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no P-256", e);
        }
    }

    static String text(String label, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(
                        label,
                        Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der),
                        label);
    }

    static String text(X509Certificate certificate) {
        try {
            return text("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encode a certificate", e);
        }
    }

    /** Returns each block of a text that has this label, with its final line break. */
    static List<String> blocks(String label, String text) {
        return Pattern.compile("-----BEGIN %1$s-----[^-]*-----END %1$s-----\\s*".formatted(label))
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static byte[] der(String text) {
        return Base64.getMimeDecoder().decode(text.replaceAll("-----[A-Z ]+-----", ""));
    }

    static PublicKey publicKey(String text) {
        try {
            return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(der(text)));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("not an EC public key", e);
        }
    }

    static PrivateKey privateKey(String text) {
        try {
            return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(der(text)));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("not an EC private key", e);
        }
    }

    /** Returns the first certificate. */
    static X509Certificate certificate(String text) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(text.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("not a certificate", e);
        }
    }

    /**
     * Includes the public key, which the JDK leaves out. GnuTLS cannot read the file without it.
     */
    static String privateKeyText(KeyPair key) {
        SubjectPublicKeyInfo known = SubjectPublicKeyInfo.getInstance(key.getPublic().getEncoded());
        var secret = (java.security.interfaces.ECPrivateKey) key.getPrivate();
        ECPrivateKey complete =
                new ECPrivateKey(
                        secret.getParams().getOrder().bitLength(),
                        secret.getS(),
                        known.getPublicKeyData(),
                        null);
        try {
            return text(
                    "PRIVATE KEY", new PrivateKeyInfo(known.getAlgorithm(), complete).getEncoded());
        } catch (IOException e) {
            throw new IllegalStateException("cannot encode a key", e);
        }
    }
}
