package io.ashlar.common.config;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A server's key manager that sends the issuing authority too, as {@link PinnedAuthority} needs.
 */
public final class ChainWithAuthority extends ReloadableKeyManager {
    private final List<X509Certificate> authorities;

    /** Leaves a chain unchanged unless an authority of the TLS directory has signed it. */
    public ChainWithAuthority(X509ExtendedKeyManager keys, Path tlsDirectory) {
        super(keys);
        this.authorities = PemFile.read(tlsDirectory.resolve("ca.pem")).certificates();
    }

    static Optional<X509Certificate> issuer(
            X509Certificate certificate, List<X509Certificate> authorities) {
        return authorities.stream()
                .filter(authority ->
                        !authority.equals(certificate) && hasSigned(authority, certificate))
                .findFirst();
    }

    private static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        X509Certificate[] chain = super.getCertificateChain(alias);
        return chain == null
                ? null
                : Stream.concat(
                                Stream.of(chain),
                                issuer(chain[chain.length - 1], authorities).stream())
                        .toArray(X509Certificate[]::new);
    }
}
