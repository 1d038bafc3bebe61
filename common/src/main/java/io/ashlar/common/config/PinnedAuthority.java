package io.ashlar.common.config;

import io.ashlar.common.error.StorageException;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/**
 * Trusts the servers of the authority with a given fingerprint, which is the SHA-256 of its
 * certificate. A server must send that certificate in its chain. The chain is validated as usual,
 * and the JDK checks the host name.
 */
public final class PinnedAuthority implements X509TrustManager {
    /** Begins a normalized fingerprint. */
    public static final String PREFIX = "sha256:";

    private final String fingerprint;

    public PinnedAuthority(String fingerprint) {
        this.fingerprint = parse(fingerprint);
    }

    private static String of(X509Certificate authority) {
        try {
            return PREFIX + Fingerprint.of(authority.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a parsed certificate cannot be encoded", e);
        }
    }

    /** Normalizes a fingerprint, which may be in the form that OpenSSL prints. */
    public static String parse(String text) {
        String digits =
                text.strip()
                        .toLowerCase(Locale.ROOT)
                        .replaceFirst("^sha256(:| fingerprint=)", "")
                        .replace(":", "");
        if (!digits.matches("[0-9a-f]{64}")) {
            throw StorageException.invalid("a fingerprint must have 64 hexadecimal digits");
        }
        return PREFIX + digits;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        List<X509Certificate> pinned =
                Stream.of(chain).filter(each -> of(each).equals(fingerprint)).toList();
        if (pinned.isEmpty()) {
            throw new CertificateException(
                    "its chain has no authority with the fingerprint " + fingerprint);
        }
        TrustedAuthorities.manager(pinned).checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        throw new CertificateException("only servers are trusted by fingerprint");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    /**
     * Returns the fingerprint of the cluster's authority that has signed a machine's certificate.
     */
    public static Optional<String> in(Path tlsDirectory) {
        return ChainWithAuthority.issuer(
                        PemFile.read(tlsDirectory.resolve("cert.pem")).certificates().getFirst(),
                        PemFile.read(tlsDirectory.resolve("ca.pem")).certificates())
                .map(PinnedAuthority::of);
    }
}
