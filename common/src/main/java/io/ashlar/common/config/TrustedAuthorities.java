package io.ashlar.common.config;

import io.ashlar.common.api.Internal;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Builds the TLS context of a client that trusts the certificates in one PEM file. */
@Internal
public final class TrustedAuthorities {
    private TrustedAuthorities() {}

    /** Reads the file, or throws {@code INVALID}. */
    public static SSLContext context(Path file) {
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (X509Certificate each : PemFile.read(file).certificates()) {
                trusted.setCertificateEntry("ca-" + trusted.size(), each);
            }
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "cannot use the certificates in " + file + ": " + Reason.of(e),
                    e);
        }
    }
}
