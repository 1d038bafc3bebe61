package io.ashlar.common.config;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/** Builds the TLS context of a client that trusts the certificates in one PEM file. */
public final class TrustedAuthorities {
    private TrustedAuthorities() {}

    /** Reads the file, or throws {@code INVALID}. */
    public static SSLContext context(Path file) {
        return context(ReloadableTrustManager.of(PemFile.read(file).certificates()));
    }

    /** Returns the context for a fingerprint or the path of a PEM file, and none for empty text. */
    public static Optional<SSLContext> named(String authority) {
        return authority.startsWith(PinnedAuthority.PREFIX)
                ? Optional.of(context(new PinnedAuthority(authority)))
                : Optional.of(authority)
                        .filter(file -> !file.isEmpty())
                        .map(file -> context(Path.of(file)));
    }

    private static SSLContext context(X509TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new X509TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("TLS is unavailable", e);
        }
    }
}
