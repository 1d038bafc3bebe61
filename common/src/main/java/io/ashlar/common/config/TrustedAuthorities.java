package io.ashlar.common.config;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** Builds trust managers and TLS contexts. */
public final class TrustedAuthorities {
    private TrustedAuthorities() {}

    /**
     * Returns the context of a client that trusts the certificates in a PEM file, or throws {@code
     * INVALID}.
     */
    public static SSLContext context(Path file) {
        return context(manager(PemFile.read(file).certificates()));
    }

    /** Returns the context for a fingerprint or the path of a PEM file, and none for empty text. */
    public static Optional<SSLContext> named(String authority) {
        return authority.startsWith(PinnedAuthority.PREFIX)
                ? Optional.of(context(new PinnedAuthority(authority)))
                : Optional.of(authority)
                        .filter(file -> !file.isEmpty())
                        .map(file -> context(Path.of(file)));
    }

    /** Returns a trust manager that accepts only these authorities. */
    public static X509ExtendedTrustManager manager(List<? extends Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (int i = 0; i < authorities.size(); i++) {
                store.setCertificateEntry("authority-" + i, authorities.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot build an in-memory trust store", e);
        }
    }

    /** Returns a context that presents no certificate, unless {@code keys} are given. */
    public static SSLContext context(X509TrustManager trust, KeyManager... keys) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new X509TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("TLS is unavailable", e);
        }
    }
}
