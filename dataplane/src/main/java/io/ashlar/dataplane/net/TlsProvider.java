package io.ashlar.dataplane.net;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.TlsFiles;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.security.interfaces.ECKey;
import java.util.stream.Stream;
import javax.net.ssl.X509KeyManager;

/**
 * Chooses the TLS implementation. BoringSSL is faster than the JDK, especially without the
 * optimizing compiler, but it supports neither Ed25519 nor P-521 keys.
 */
public final class TlsProvider {
    private static final int MAX_CURVE_BITS = 384;

    private TlsProvider() {}

    /** Returns BoringSSL if it supports this process's key and its library loads. */
    public static SslProvider of(X509KeyManager keys) {
        return isSupported(keys) && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    /** Returns the provider for NBD clients. Those of an outside CA may have any kind of key. */
    public static SslProvider forClientsOf(TlsFiles files) {
        boolean outside =
                files.clientTrustManager().stream()
                        .flatMap(trust -> Stream.of(trust.getAcceptedIssuers()))
                        .anyMatch(authority -> !BuiltInAuthority.issued(authority));
        return outside ? SslProvider.JDK : of(files.keyManager());
    }

    private static boolean isSupported(X509KeyManager keys) {
        String alias = keys.chooseServerAlias("EC", null, null);
        if (alias != null && keys.getPrivateKey(alias) instanceof ECKey key) {
            return key.getParams().getOrder().bitLength() <= MAX_CURVE_BITS;
        }
        return keys.chooseServerAlias("RSA", null, null) != null;
    }
}
