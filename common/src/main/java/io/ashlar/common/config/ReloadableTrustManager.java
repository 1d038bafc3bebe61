package io.ashlar.common.config;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** A trust manager that delegates to the most recently loaded CA certificates. */
class ReloadableTrustManager extends X509ExtendedTrustManager {

    /** One of the checks of a trust manager. */
    interface Check {
        void with(X509ExtendedTrustManager trust) throws CertificateException;
    }

    private volatile X509ExtendedTrustManager latest;

    ReloadableTrustManager(X509ExtendedTrustManager first) {
        latest = first;
    }

    void replace(X509ExtendedTrustManager next) {
        latest = next;
    }

    /** Returns a view that trusts the same CAs, but does not list them. */
    X509ExtendedTrustManager withoutIssuers() {
        return new ReloadableTrustManager(this) {
            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
    }

    /** Decides on every chain, of a client or of a server. */
    void check(X509Certificate[] chain, Check check) throws CertificateException {
        check.with(latest);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain, trust -> trust.checkClientTrusted(chain, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        check(chain, trust -> trust.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain, trust -> trust.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain, trust -> trust.checkServerTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        check(chain, trust -> trust.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain, trust -> trust.checkServerTrusted(chain, type, engine));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return latest.getAcceptedIssuers();
    }
}
