package io.ashlar.common.config;

import io.ashlar.common.error.StorageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * A PEM file (RFC 7468) with certificates or keys. Text between the blocks is ignored.
 *
 * @param path the file's path, for error messages
 * @param blocks the blocks, in file order
 */
record PemFile(Path path, List<Block> blocks) {

    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([^-\\n]+)-----\\n(.*?)-----END \\1-----", Pattern.DOTALL);

    /**
     * The content between a BEGIN line and its END line.
     *
     * @param label the type of the block, for example {@code CERTIFICATE} or {@code PRIVATE KEY}
     * @param body Base64 text; legacy key formats begin with headers
     */
    record Block(String label, String body) {}

    static PemFile read(Path path) {
        String text = String.join("\n", TextFile.read(path).lines());
        List<Block> blocks = new ArrayList<>();
        Matcher matcher = BLOCK.matcher(text);
        while (matcher.find()) {
            blocks.add(new Block(matcher.group(1), matcher.group(2)));
        }
        return new PemFile(path, blocks);
    }

    /** Returns all certificates, and fails if there is none. */
    List<X509Certificate> certificates() {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            if (block.label.equals("CERTIFICATE") || block.label.equals("X509 CERTIFICATE")) {
                certificates.add(certificate(bytes(block)));
            }
        }
        if (certificates.isEmpty()) {
            throw invalid("has no certificate: it should hold '-----BEGIN CERTIFICATE-----'");
        }
        return certificates;
    }

    private X509Certificate certificate(byte[] bytes) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(bytes));
        } catch (CertificateException e) {
            throw invalid("has a certificate that cannot be read: " + e.getMessage());
        }
    }

    /** Returns the file's private key, decoded with the algorithm of this public key. */
    PrivateKey key(PublicKey publicKey) {
        for (Block block : blocks) {
            if (block.label.equals("ENCRYPTED PRIVATE KEY") || block.body.contains("ENCRYPTED")) {
                throw invalid(
                        "is encrypted, and a daemon cannot prompt for a passphrase: 'openssl pkey -in "
                                + path
                                + "' prints the plain key");
            }
            if (block.label.endsWith("PRIVATE KEY")) {
                return key(block, publicKey);
            }
        }
        throw invalid("has no key: it should hold '-----BEGIN PRIVATE KEY-----'");
    }

    private PrivateKey key(Block block, PublicKey publicKey) {
        try {
            return KeyFactory.getInstance(publicKey.getAlgorithm())
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(
                                    block.label.equals("PRIVATE KEY")
                                            ? bytes(block)
                                            : wrapped(block, publicKey)));
        } catch (GeneralSecurityException e) {
            throw invalid(
                    "does not belong to the certificate beside it, whose key is of the kind "
                            + publicKey.getAlgorithm());
        }
    }

    /**
     * Converts an {@code RSA PRIVATE KEY} (RFC 8017) or {@code EC PRIVATE KEY} (RFC 5915) to PKCS
     * #8 (RFC 5208). That form prefixes the key with an algorithm identifier, which is copied from
     * the public key. Only these formats load Bouncy Castle, whose signed jar is slow to open.
     */
    private byte[] wrapped(Block block, PublicKey publicKey) {
        if (bytes(block).length == 0) {
            throw invalid("has an empty " + block.label);
        }
        try {
            return new PrivateKeyInfo(
                            SubjectPublicKeyInfo.getInstance(publicKey.getEncoded()).getAlgorithm(),
                            ASN1Sequence.getInstance(bytes(block)))
                    .getEncoded();
        } catch (IOException | IllegalArgumentException e) {
            throw damaged(block, e);
        }
    }

    private byte[] bytes(Block block) {
        try {
            return Base64.getMimeDecoder().decode(block.body);
        } catch (IllegalArgumentException e) {
            throw damaged(block, e);
        }
    }

    private StorageException damaged(Block block, Exception e) {
        return invalid("has a damaged " + block.label + ": " + e.getMessage());
    }

    private StorageException invalid(String why) {
        return StorageException.invalid(path + " " + why);
    }
}
