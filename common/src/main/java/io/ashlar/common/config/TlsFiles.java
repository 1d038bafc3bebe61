package io.ashlar.common.config;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * What a process proves itself with and whom it believes, from the PEM files of a directory:
 *
 * <ul>
 *   <li>{@code cert.pem}: its certificate, with those between it and the authority behind it
 *   <li>{@code key.pem}: the private key, not encrypted
 *   <li>{@code ca.pem}: signs the certificates of this cluster's processes and of nothing else: who
 *       has one is trusted with all data
 *   <li>{@code client-ca.pem}: signs the certificates of NBD clients; without it they have none
 * </ul>
 *
 * <p>They can be read again while connections are made with them. Thread-safe.
 */
public final class TlsFiles implements Reloadable {

    private final Path directory;
    private final ReloadableKeyManager key;
    private final ReloadableTrustManager authority;
    private final Optional<ReloadableTrustManager> clientAuthority;
    private final AtomicInteger readings = new AtomicInteger();

    private TlsFiles(Path directory) {
        this.directory = directory;
        key = new ReloadableKeyManager(key());
        authority = new ReloadableTrustManager(authority("ca.pem"));
        clientAuthority =
                clientsHaveCertificates()
                        ? Optional.of(new ReloadableTrustManager(authority("client-ca.pem")))
                        : Optional.empty();
    }

    /**
     * Reads the files.
     *
     * @throws StorageException {@code INVALID} naming the file that cannot be used, and why
     */
    public static TlsFiles in(Path directory) {
        return new TlsFiles(directory);
    }

    /** All files or none: a new certificate is of no use with the old key. */
    @Override
    public String readAgain() {
        if (clientsHaveCertificates() != clientAuthority.isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    directory.resolve("client-ca.pem")
                            + (clientAuthority.isPresent() ? " was removed" : " was added")
                            + ": this change needs a restart");
        }
        OwnCertificate newKey = key();
        X509ExtendedTrustManager newAuthority = authority("ca.pem");
        Optional<X509ExtendedTrustManager> newClients =
                clientAuthority.map(_ -> authority("client-ca.pem"));
        key.replace(newKey);
        authority.replace(newAuthority);
        clientAuthority.ifPresent(latest -> newClients.ifPresent(latest::replace));
        readings.incrementAndGet();
        return "the certificate of " + directory + ", valid until " + newKey.end();
    }

    private boolean clientsHaveCertificates() {
        return Files.exists(directory.resolve("client-ca.pem"));
    }

    private OwnCertificate key() {
        return OwnCertificate.read(directory.resolve("cert.pem"), directory.resolve("key.pem"));
    }

    private X509ExtendedTrustManager authority(String name) {
        return ReloadableTrustManager.of(PemFile.read(directory.resolve(name)));
    }

    /** How often they were read again: what was proved before that may no longer count. */
    public int readings() {
        return readings.get();
    }

    /** Proves who this process is. */
    public X509ExtendedKeyManager keyManager() {
        return key;
    }

    /** Believes the processes of this cluster. */
    public X509ExtendedTrustManager trustManager() {
        return authority;
    }

    /** Believes NBD clients, if they have certificates. */
    public Optional<X509ExtendedTrustManager> clientTrustManager() {
        return clientAuthority.map(latest -> latest);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
