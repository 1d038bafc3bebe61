package io.ashlar.common.config;

import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The certificate and private key of a TLS server that asks its clients for no certificate, read
 * from two PEM files. The files can be reloaded while connections are being made. Those in a TLS
 * directory of the built-in authority are reloaded whenever they change. Thread-safe.
 */
public final class ServerCertificate implements Reloadable {

    private final Path certificate;
    private final Path key;
    private final Optional<TlsFiles> followed;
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
        this.followed =
                certificate.endsWith("cert.pem") && TlsFiles.isBuiltIn(certificate)
                        ? Optional.of(TlsFiles.in(certificate.toAbsolutePath().resolveSibling("")))
                        : Optional.empty();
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

    /** Returns when the certificate in use expires; empty while the agent renews it in time. */
    public Optional<CertificateExpiry> expiry() {
        return followed.isEmpty()
                ? Optional.of(expiry)
                : followed.get().expiries().stream().filter(one -> !one.authority()).findFirst();
    }

    /** Returns the key manager, which presents the most recently loaded certificate. */
    public X509ExtendedKeyManager keyManager() {
        return followed.map(TlsFiles::keyManager).orElse(manager);
    }

    @Override
    public String toString() {
        return certificate.toString();
    }
}
