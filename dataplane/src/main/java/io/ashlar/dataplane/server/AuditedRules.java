package io.ashlar.dataplane.server;

import io.ashlar.common.config.CommonName;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.protocol.Access;
import io.ashlar.metadata.api.AuditSummary;
import io.ashlar.metadata.model.AuditEntry;
import java.security.cert.X509Certificate;
import java.util.List;

/** Notes the NBD clients that the rules refuse, for the audit log. */
record AuditedRules(AccessRules rules, AuditSummary refusals) implements AccessRules {

    @Override
    public void denied(Client client, String export) {
        refusals.add(
                AuditEntry.refusedAttachment(
                        client.certificate().flatMap(CommonName::of),
                        AccessRules.host(client.address()),
                        export),
                System.nanoTime());
    }

    @Override
    public Access access(Client client, String volume) {
        return rules.access(client, volume);
    }

    @Override
    public AccessRules forCertificate(List<X509Certificate> chain, boolean clusterProcess) {
        return rules.forCertificate(chain, clusterProcess);
    }

    @Override
    public void onChange(Runnable action) {
        rules.onChange(action);
    }
}
