package io.ashlar.common.config;

import io.ashlar.common.api.Internal;
import java.nio.file.Path;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The certificate and private key of a TLS server that asks its clients for no certificate, read
 * from two PEM files. The files can be reloaded while connections are being made. Thread-safe.
 */
@Internal
public final class ServerCertificate implements Reloadable {

    private final Path certificate;
    private final Path key;
    private final ReloadableKeyManager manager;
    private volatile CertificateExpiry expiry;

    /**
     * Reads the files.
     *
     * @throws StorageException {@code INVALID}, naming the unusable file and the cause
     */
    public ServerCertificate(Path certificate, Path key) {
        this.certificate = certificate;
        this.key = key;
        OwnCertificate first = OwnCertificate.read(certificate, key);
        this.manager = new ReloadableKeyManager(first);
        this.expiry = CertificateExpiry.ofChain(certificate, first.chain());
    }

    @Override
    public String readAgain() {
        OwnCertificate next = OwnCertificate.read(certificate, key);
        manager.replace(next);
        expiry = CertificateExpiry.ofChain(certificate, next.chain());
        return "the certificate " + certificate + ", valid until " + next.end();
    }

    /** Returns when the certificate in use expires. */
    public CertificateExpiry expiry() {
        return expiry;
    }

    /** Returns the key manager, which presents the most recently loaded certificate. */
    public X509ExtendedKeyManager keyManager() {
        return manager;
    }

    @Override
    public String toString() {
        return certificate.toString();
    }
}
