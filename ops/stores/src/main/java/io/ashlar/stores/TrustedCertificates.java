package io.ashlar.stores;

import io.ashlar.common.config.SystemAuthorities;
import io.ashlar.common.config.TrustedAuthorities;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManager;

/**
 * Selects the certificate authorities that are trusted for TLS connections to a store. If the AWS
 * settings name a CA bundle, only that bundle is trusted. Otherwise both Java's and the operating
 * system's authorities are trusted.
 */
final class TrustedCertificates {

    private TrustedCertificates() {}

    static TrustManager[] of(AwsSettings settings) {
        try {

            return new TrustManager[] {TrustedAuthorities.manager(select(settings))};
        } catch (IOException | GeneralSecurityException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "cannot load the trusted certificates: %s; check AWS_CA_BUNDLE or ca_bundle"
                            .formatted(e),
                    e);
        }
    }

    private static List<Certificate> select(AwsSettings settings)
            throws IOException, GeneralSecurityException {
        Optional<String> text = settings.caText();
        if (text.isPresent()) {
            return required("the store's CA", SystemAuthorities.parse(text.get()));
        }
        Optional<Path> bundle = settings.caBundle();
        return bundle.isPresent()
                ? required(bundle.get().toString(), SystemAuthorities.read(bundle.get()))
                : SystemAuthorities.read(settings.variable("SSL_CERT_FILE"));
    }

    private static List<Certificate> required(String bundle, List<Certificate> found)
            throws CertificateException {
        if (found.isEmpty()) {
            throw new CertificateException(bundle + " holds no PEM certificate");
        }
        return found;
    }
}
