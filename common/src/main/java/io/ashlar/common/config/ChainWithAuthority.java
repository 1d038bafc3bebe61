package io.ashlar.common.config;

import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A server's key manager that sends the issuing authority too, as {@link PinnedAuthority} needs.
 */
public final class ChainWithAuthority extends X509ExtendedKeyManager {
    private final X509ExtendedKeyManager keys;
    private final List<X509Certificate> authorities;

    /** Leaves a chain unchanged unless an authority of the TLS directory has signed it. */
    public ChainWithAuthority(X509ExtendedKeyManager keys, Path tlsDirectory) {
        this.keys = keys;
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
        X509Certificate[] chain = keys.getCertificateChain(alias);
        return chain == null
                ? null
                : Stream.concat(
                                Stream.of(chain),
                                issuer(chain[chain.length - 1], authorities).stream())
                        .toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return keys.getPrivateKey(alias);
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
        return keys.getServerAliases(type, issuers);
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return keys.chooseServerAlias(type, issuers, socket);
    }

    @Override
    public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
        return keys.chooseEngineServerAlias(type, issuers, engine);
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
        return keys.getClientAliases(type, issuers);
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return keys.chooseClientAlias(types, issuers, socket);
    }
}
