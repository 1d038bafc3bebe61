package io.ashlar.common.config;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/**
 * This process's currently valid certificate and its private key.
 *
 * @param chain the certificate chain, starting with this process's; the CA certificate may be
 *     omitted
 * @param key the private key
 */
record OwnCertificate(List<X509Certificate> chain, PrivateKey key) {

    private static final byte[] ANYTHING = {1, 2, 3};

    static OwnCertificate read(Path certificate, Path key) {
        List<X509Certificate> chain = PemFile.read(certificate).certificates();
        X509Certificate own = chain.getFirst();
        try {
            own.checkValidity();
        } catch (CertificateExpiredException e) {
            throw invalid(certificate + " expired at " + own.getNotAfter().toInstant(), e);
        } catch (CertificateNotYetValidException e) {
            throw invalid(
                    certificate
                            + " is valid from "
                            + own.getNotBefore().toInstant()
                            + " only; is this machine's clock right?",
                    e);
        }
        if (own.getPublicKey().getAlgorithm().equals("RSASSA-PSS")) {
            throw StorageException.invalid(
                    certificate
                            + " has a key that is for RSA-PSS only, which TLS libraries do not"
                            + " take: make one with 'openssl genpkey -algorithm EC -pkeyopt"
                            + " ec_paramgen_curve:P-256'");
        }
        PrivateKey secret = PemFile.read(key).key(own.getPublicKey());
        if (!matches(secret, own.getPublicKey())) {
            throw StorageException.invalid(
                    key + " is not the key of the certificate " + certificate);
        }
        return new OwnCertificate(chain, secret);
    }

    /**
     * Checks that the private and the public key form a pair. A renewal replaces the certificate
     * file and the key file one after the other, so a reload may see only one of them changed.
     */
    static boolean matches(PrivateKey secret, PublicKey publicKey) {
        String algorithm =
                switch (publicKey.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    case String other -> other;
                };
        try {
            Signature signing = Signature.getInstance(algorithm);
            signing.initSign(secret);
            signing.update(ANYTHING);
            Signature checking = Signature.getInstance(algorithm);
            checking.initVerify(publicKey);
            checking.update(ANYTHING);
            return checking.verify(signing.sign());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static StorageException invalid(String why, Exception cause) {
        return new StorageException(ErrorCode.INVALID, why, cause);
    }

    Instant end() {
        return chain.getFirst().getNotAfter().toInstant();
    }
}
