package io.ashlar.dataplane.server;

import io.ashlar.common.config.Machine;
import io.ashlar.common.config.TlsFiles;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/**
 * Trusts the NBD clients that have a certificate of {@code ca.pem} or {@code client-ca.pem}.
 *
 * <p>The certificate of a listed machine may have expired, because qemu never reloads it. This
 * grants nothing new: a listed key can get a new certificate at any time.
 */
record ClientTrust(TlsFiles files) implements X509TrustManager {

    boolean isOfClusterAuthority(List<X509Certificate> chain) {
        return files.isListed(chain.getFirst(), Machine.Role.MEMBER)
                || trusts(files.trustManager(), chain);
    }

    boolean isOfClientAuthority(List<X509Certificate> chain) {
        return files.isListed(chain.getFirst(), Machine.Role.HOST)
                || files.clientTrustManager().filter(clients -> trusts(clients, chain)).isPresent();
    }

    private static boolean trusts(X509TrustManager authority, List<X509Certificate> chain) {
        try {
            authority.checkClientTrusted(
                    chain.toArray(X509Certificate[]::new),
                    chain.getFirst().getPublicKey().getAlgorithm());
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        if (!files.isListed(chain[0], Machine.Role.HOST) && !isOfClusterAuthority(List.of(chain))) {
            files.clientTrustManager().orElse(files.trustManager()).checkClientTrusted(chain, type);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw new CertificateException("only clients are trusted here");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return Stream.concat(files.clientTrustManager().stream(), Stream.of(files.trustManager()))
                .flatMap(authority -> Stream.of(authority.getAcceptedIssuers()))
                .distinct()
                .toArray(X509Certificate[]::new);
    }
}
