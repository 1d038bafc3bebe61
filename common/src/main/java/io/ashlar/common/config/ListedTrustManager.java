package io.ashlar.common.config;

import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts a certificate of the built-in authority only if its key is listed. The signature is not
 * enough, because a removed member still has the authority's keys. An unlisted key must have a
 * chain to another CA of the file.
 */
final class ListedTrustManager extends ReloadableTrustManager {

    private final Optional<X509ExtendedTrustManager> outside;
    private final Predicate<PublicKey> listed;

    ListedTrustManager(List<X509Certificate> authorities, Predicate<PublicKey> listed) {
        super(TrustedAuthorities.manager(authorities));
        List<X509Certificate> others =
                authorities.stream().filter(one -> !BuiltInAuthority.issued(one)).toList();

        this.outside =
                others.isEmpty()
                        ? Optional.empty()
                        : Optional.of(TrustedAuthorities.manager(others));
        this.listed = listed;
    }

    @Override
    void check(X509Certificate[] chain, Check check) throws CertificateException {
        super.check(chain, check);
        if (!listed.test(chain[0].getPublicKey())) {
            check.with(
                    outside.orElseThrow(() ->
                            new CertificateException(
                                    chain[0].getSubjectX500Principal()
                                            + " is not in the list of machines")));
        }
    }
}
