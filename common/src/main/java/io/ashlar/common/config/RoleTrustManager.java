package io.ashlar.common.config;

import io.ashlar.common.error.StorageException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509ExtendedTrustManager;

/** Refuses the certificates that impose another role than the one that a port is for. */
public final class RoleTrustManager extends ReloadableTrustManager {

    private final ProcessRole allowed;

    public RoleTrustManager(X509ExtendedTrustManager authority, ProcessRole allowed) {
        super(authority);
        this.allowed = allowed;
    }

    @Override
    void check(X509Certificate[] chain, Check check) throws CertificateException {
        super.check(chain, check);
        try {
            if (ProcessRole.of(chain[0]).orElse(allowed) != allowed) {
                throw new CertificateException(
                        chain[0].getSubjectX500Principal() + " lacks the role " + allowed);
            }
        } catch (StorageException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }
}
