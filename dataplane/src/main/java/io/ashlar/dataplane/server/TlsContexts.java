package io.ashlar.dataplane.server;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.net.LinkTls;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/** TLS as the daemon's certificates make it: 1.3 among ourselves, for NBD clients also 1.2. */
final class TlsContexts {

    private static final String[] OURS = {"TLSv1.3"};

    /** The NBD document has every implementation support 1.2 (section "TLS versions"). */
    private static final String[] CLIENTS = {"TLSv1.3", "TLSv1.2"};

    private TlsContexts() {}

    /** Between servers: both sides prove that they belong to the cluster. */
    static LinkTls links(TlsFiles files) {
        return new LinkTls(
                build(
                        files,
                        OURS,
                        () ->
                                SslContextBuilder.forServer(files.keyManager())
                                        .trustManager(files.trustManager())
                                        .clientAuth(ClientAuth.REQUIRE)),
                build(
                        files,
                        OURS,
                        () ->
                                SslContextBuilder.forClient()
                                        .keyManager(files.keyManager())
                                        .trustManager(files.trustManager())));
    }

    /**
     * Towards NBD clients. They have an authority of their own: with a certificate of the cluster's
     * they could pass for a server.
     */
    static SslContext clients(TlsFiles files) {
        Optional<X509ExtendedTrustManager> authority = files.clientTrustManager();
        return build(
                files,
                CLIENTS,
                () -> {
                    SslContextBuilder builder = SslContextBuilder.forServer(files.keyManager());
                    authority.ifPresent(builder::trustManager);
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
