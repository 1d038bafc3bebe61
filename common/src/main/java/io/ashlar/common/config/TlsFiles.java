package io.ashlar.common.config;

import io.ashlar.common.error.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A process's TLS identity and trusted certificate authorities, read from the PEM files of a
 * directory.
 *
 * <ul>
 *   <li>{@code cert.pem}: its certificate, followed by any intermediate certificates
 *   <li>{@code key.pem}: its unencrypted private key
 *   <li>{@code ca.pem}: the CA for this cluster's processes. It must sign nothing else, because any
 *       certificate that it signs gives access to all data
 *   <li>{@code client-ca.pem}: the CA for NBD clients. Without this file, clients need no
 *       certificate
 * </ul>
 *
 * <p>The files can be reloaded while connections are being made. A directory of the built-in
 * authority is reloaded whenever it changes, and also has a {@link MachineList}. Thread-safe.
 */
public final class TlsFiles implements Reloadable {

    private final Path directory;
    private final ReloadableKeyManager key;
    private final ReloadableTrustManager authority;
    private final Optional<ReloadableTrustManager> clientAuthority;
    private final AtomicInteger readings = new AtomicInteger();
    private final Optional<KnownMachines> known;
    private final FileWatch watch;
    private volatile PublicKey ownKey;
    private volatile List<CertificateExpiry> expiries;

    TlsFiles(Path directory, Optional<KnownMachines> known) {
        this.directory = directory;
        this.known = known;
        known.ifPresent(machines -> machines.onChange(readings::incrementAndGet));
        watch =
                new FileWatch(
                        Stream.of("cert.pem", "key.pem", "ca.pem", "client-ca.pem")
                                .map(directory::resolve)
                                .toList());
        OwnCertificate own = key();
        ownKey = own.chain().getFirst().getPublicKey();
        key = new ReloadableKeyManager(own);
        authority = new ReloadableTrustManager(authority("ca.pem"));
        clientAuthority =
                clientsHaveCertificates()
                        ? Optional.of(new ReloadableTrustManager(authority("client-ca.pem")))
                        : Optional.empty();
        expiries = expiries(own);
    }

    /**
     * Reads the files.
     *
     * @throws StorageException {@code INVALID}, naming the unusable file and the cause; {@code
     *     UNAVAILABLE} if a certificate of the built-in authority has expired and is not renewed
     *     within 20 s
     */
    public static TlsFiles in(Path directory) {
        return isBuiltIn(directory.resolve("cert.pem"))
                ? FollowedDirectories.open(directory)
                : new TlsFiles(directory, Optional.empty());
    }

    static boolean isBuiltIn(Path certificate) {
        return BuiltInAuthority.issued(PemFile.read(certificate).certificates().getFirst());
    }

    /** Reloads what has changed. A removal takes effect even if the certificate is unusable. */
    void poll() {
        known.ifPresent(KnownMachines::poll);
        watch.poll(this);
    }

    /** Reloads all files or none, because a new certificate does not work with the old key. */
    @Override
    public synchronized String readAgain() {
        if (clientsHaveCertificates() != clientAuthority.isPresent()) {
            throw StorageException.invalid(
                    directory.resolve("client-ca.pem")
                            + (clientAuthority.isPresent() ? " was removed" : " was added")
                            + ": this change needs a restart");
        }
        OwnCertificate newKey = key();
        X509ExtendedTrustManager newAuthority = authority("ca.pem");
        Optional<X509ExtendedTrustManager> newClients =
                clientAuthority.map(_ -> authority("client-ca.pem"));
        key.replace(newKey);
        ownKey = newKey.chain().getFirst().getPublicKey();
        authority.replace(newAuthority);
        clientAuthority.ifPresent(latest -> newClients.ifPresent(latest::replace));
        expiries = expiries(newKey);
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
        List<X509Certificate> all = PemFile.read(directory.resolve(name)).certificates();
        Machine.Role role = name.equals("ca.pem") ? Machine.Role.MEMBER : Machine.Role.HOST;
        return known.isPresent()
                ? new ListedTrustManager(all, peer -> known.orElseThrow().has(peer, role))
                : TrustedAuthorities.manager(all);
    }

    private List<CertificateExpiry> expiries(OwnCertificate own) {
        List<CertificateExpiry> all = new ArrayList<>();
        all.add(CertificateExpiry.ofChain(directory.resolve("cert.pem"), own.chain()));
        all.add(
                CertificateExpiry.ofAuthorities(
                        directory.resolve("ca.pem"),
                        List.of(authority.getAcceptedIssuers()),
                        Optional.of(own.chain().getLast().getIssuerX500Principal())));
        clientAuthority.ifPresent(clients ->
                all.add(
                        CertificateExpiry.ofAuthorities(
                                directory.resolve("client-ca.pem"),
                                List.of(clients.getAcceptedIssuers()),
                                Optional.empty())));
        return List.copyOf(all);
    }

    /** Returns the directory of the files. */
    public Path directory() {
        return directory;
    }

    /**
     * Returns when the certificates in use expire, one for each file. One that the agent renews is
     * included only if its renewal is overdue.
     */
    public List<CertificateExpiry> expiries() {
        long now = System.currentTimeMillis();
        return expiries.stream()
                .filter(one ->
                        one.authority()
                                || machines()
                                        .map(list -> list.renewalOverdue(one.atMillis(), now))
                                        .orElse(true))
                .toList();
    }

    /** Returns the current machines; empty unless the directory is of the built-in authority. */
    public Optional<MachineList> machines() {
        return known.map(KnownMachines::list);
    }

    /** Returns this machine, if it is listed. */
    public Optional<Machine> self() {
        return machineWith(ownKey);
    }

    /** Returns the machine at the other end of a connection that was opened with a key. */
    public Optional<Machine> machineWith(PublicKey key) {
        return known.flatMap(machines -> machines.owner(key));
    }

    /** Calls a non-blocking action after each change of {@link #machines}. */
    public void onMachinesChange(Runnable action) {
        known.ifPresent(machines -> machines.onChange(action));
    }

    /**
     * Whether the built-in CA of a role has signed a certificate whose key is listed in that role.
     * The certificate may have expired.
     */
    public boolean isListed(X509Certificate peer, Machine.Role role) {
        List<X509Certificate> signers =
                (role == Machine.Role.MEMBER ? Stream.of(authority) : clientAuthority.stream())
                        .flatMap(trust -> Stream.of(trust.getAcceptedIssuers()))
                        .filter(BuiltInAuthority::issued)
                        .toList();
        return known.isPresent()
                && known.get().has(peer.getPublicKey(), role)
                && ChainWithAuthority.issuer(peer, signers).isPresent();
    }

    /** Whether the machine of a certificate that this process once accepted has been removed. */
    public boolean revoked(Certificate peer) {
        return known.isPresent() && known.get().revoked(peer.getPublicKey());
    }

    /** Whether the other side of an established or resumed TLS session has been removed. */
    public boolean revokedPeer(SSLSession session) {
        try {
            return revoked(session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException _) {
            return false; // an anonymous client
        }
    }

    /**
     * Returns the number of reloads. TLS state that was cached before a reload must be discarded.
     */
    public int readings() {
        return readings.get();
    }

    /** Returns the key manager with this process's certificate. */
    public X509ExtendedKeyManager keyManager() {
        return key;
    }

    /** Returns the trust manager for this cluster's processes. */
    public X509ExtendedTrustManager trustManager() {
        return authority;
    }

    /**
     * Like {@link #trustManager}, for a TLS context that is not rebuilt after a reload. It would
     * keep announcing the CAs of its start, and a client of a later CA would send no certificate.
     */
    public X509ExtendedTrustManager trustManagerWithoutIssuers() {
        return authority.withoutIssuers();
    }

    /** Returns the trust manager for NBD clients, if they need certificates. */
    public Optional<X509ExtendedTrustManager> clientTrustManager() {
        return clientAuthority.map(latest -> latest);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
