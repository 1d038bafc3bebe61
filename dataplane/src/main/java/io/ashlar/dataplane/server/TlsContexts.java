package io.ashlar.dataplane.server;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.config.RoleTrustManager;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.net.LinkTls;
import io.ashlar.dataplane.net.TlsProvider;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Builds TLS contexts from the daemon's certificates: TLS 1.3 between servers, and TLS 1.2 or 1.3
 * for NBD clients.
 */
final class TlsContexts {

    private static final String[] OURS = {"TLSv1.3"};

    /** The NBD specification requires support for TLS 1.2 (section "TLS versions"). */
    private static final String[] CLIENTS = {"TLSv1.3", "TLSv1.2"};

    private TlsContexts() {}

    /** Returns the contexts for mutual TLS between servers. */
    static LinkTls links(TlsFiles files) {
        X509ExtendedTrustManager servers =
                new RoleTrustManager(files.trustManager(), ProcessRole.SERVER);
        // The metadata group uses BoringSSL too, so all servers have keys that it supports.
        return new LinkTls(
                build(
                        files,
                        OURS,
                        () ->
                                SslContextBuilder.forServer(files.keyManager())
                                        .trustManager(servers)
                                        .sslProvider(TlsProvider.of(files.keyManager()))
                                        .clientAuth(ClientAuth.REQUIRE)),
                build(
                        files,
                        OURS,
                        () ->
                                SslContextBuilder.forClient()
                                        .sslProvider(TlsProvider.of(files.keyManager()))
                                        .keyManager(files.keyManager())
                                        .trustManager(servers)));
    }

    /**
     * Returns the context for NBD clients. Clients have a separate certificate authority, because a
     * certificate from the cluster's authority would let them impersonate a server. Without that
     * authority, a connection asks for a certificate only if it has a use for one.
     */
    static SslContext clients(TlsFiles files) {
        Optional<X509ExtendedTrustManager> authority = files.clientTrustManager();
        return build(
                files,
                CLIENTS,
                () -> {
                    SslContextBuilder builder = SslContextBuilder.forServer(files.keyManager());
                    builder.sslProvider(TlsProvider.forClientsOf(files));
                    builder.trustManager(new ClientTrust(files));
                    return builder.clientAuth(
                            authority.isPresent() ? ClientAuth.OPTIONAL : ClientAuth.NONE);
                });
    }

    private static SslContext build(
            TlsFiles files, String[] versions, Supplier<SslContextBuilder> begun) {
        return new ReloadingSslContext(files, () -> build(files, begun.get().protocols(versions)));
    }

    private static SslContext build(TlsFiles files, SslContextBuilder builder) {
        try {
            return builder.build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the TLS files in " + files + " cannot be used: " + e.getMessage(),
                    e);
        }
    }
}
