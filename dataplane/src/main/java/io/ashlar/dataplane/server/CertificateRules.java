package io.ashlar.dataplane.server;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.protocol.Access;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * Exempts certificates of the cluster's authority from the access rules. This grants nothing new,
 * because they can reach all data through the peer port.
 *
 * <p>If both authorities trust a certificate, the operator has issued it to a client that the rules
 * are meant to limit. It is then exempt only in a process of the cluster.
 */
record CertificateRules(ClientTrust trust, AccessRules rules) implements AccessRules {

    static AccessRules of(Optional<TlsFiles> tls, AccessRules rules) {
        return tls.isPresent()
                ? new CertificateRules(
                        new ClientTrust(tls.get()), new MachineAccess(tls.get(), rules))
                : rules;
    }

    @Override
    public AccessRules forCertificate(List<X509Certificate> chain, boolean clusterProcess) {
        boolean client = trust.isOfClientAuthority(chain);
        if ((clusterProcess || !client) && trust.isOfClusterAuthority(chain)) {
            return (member, _) -> rules.memberAccess(member);
        }
        // A resumed TLS session may have a certificate that is no longer valid.
        return client ? rules : (_, _) -> Access.NONE;
    }

    @Override
    public Access access(Client client, String volume) {
        return rules.access(client, volume);
    }

    @Override
    public void onChange(Runnable action) {
        rules.onChange(action);
    }
}
