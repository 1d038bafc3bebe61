package io.ashlar.dataplane.server;

import io.ashlar.common.config.TlsFiles;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * A context that begins anew whenever the files were read again. Who resumes a session shows no
 * certificate, so a session must not outlive the authority that was believed when it began.
 * Thread-safe.
 */
final class ReloadingSslContext extends SslContext {

    private record Built(int readings, SslContext context) {}

    private final TlsFiles files;
    private final Supplier<SslContext> factory;
    private volatile Built built;

    ReloadingSslContext(TlsFiles files, Supplier<SslContext> factory) {
        this.files = files;
        this.factory = factory;
        this.built = build();
    }

    private Built build() {
        int readings = files.readings(); // before: one too many does no harm
        return new Built(readings, factory.get());
    }

    private SslContext latest() {
        Built now = built;
        if (now.readings != files.readings()) {
            now = build();
            built = now;
        }
        return now.context;
    }

    @Override
    public boolean isClient() {
        return latest().isClient();
    }

    @Override
    public List<String> cipherSuites() {
        return latest().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // abstract in its parent
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return latest().applicationProtocolNegotiator();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator memory) {
        return latest().newEngine(memory);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator memory, String host, int port) {
        return latest().newEngine(memory, host, port);
    }

    @Override
    public SSLSessionContext sessionContext() {
        return latest().sessionContext();
    }
}
