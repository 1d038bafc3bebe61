package io.ashlar.common.config;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A TLS key manager that presents the most recently loaded certificate. It also keeps the previous
 * certificate, because a handshake that began before the reload still asks for it by its alias.
 */
class ReloadableKeyManager extends X509ExtendedKeyManager {

    private static final char[] NO_PASSWORD = {};

    private record Keys(int number, X509ExtendedKeyManager latest, X509ExtendedKeyManager before) {}

    private volatile Keys keys;

    ReloadableKeyManager(OwnCertificate certificate) {
        this(manager(certificate, 0));
    }

    ReloadableKeyManager(X509ExtendedKeyManager first) {
        keys = new Keys(0, first, first);
    }

    synchronized void replace(OwnCertificate certificate) {
        int number = keys.number + 1;
        keys = new Keys(number, manager(certificate, number), keys.latest);
    }

    private static X509ExtendedKeyManager manager(OwnCertificate certificate, int number) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, NO_PASSWORD);
            // The store stays in memory. The default of 10,000 iterations would slow down each
            // start.
            store.setEntry(
                    "key-" + number,
                    new KeyStore.PrivateKeyEntry(
                            certificate.key(), certificate.chain().toArray(X509Certificate[]::new)),
                    new KeyStore.PasswordProtection(
                            NO_PASSWORD,
                            "PBEWithHmacSHA256AndAES_256",
                            new PBEParameterSpec(new byte[16], 1)));
            KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
            factory.init(store, NO_PASSWORD);
            return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
        } catch (GeneralSecurityException | java.io.IOException e) {
            throw new IllegalStateException("cannot build an in-memory key store", e);
        }
    }

    private X509ExtendedKeyManager of(@Nullable String alias) {
        Keys now = keys;
        return now.latest.getPrivateKey(alias) == null ? now.before : now.latest;
    }

    @Override
    public String @Nullable [] getClientAliases(String type, Principal @Nullable [] issuers) {
        return keys.latest.getClientAliases(type, issuers);
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return keys.latest.chooseClientAlias(types, issuers, socket);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return keys.latest.chooseEngineClientAlias(types, issuers, engine);
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
        return keys.latest.getServerAliases(type, issuers);
    }

    @Override
    public @Nullable String chooseServerAlias(
            String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return keys.latest.chooseServerAlias(type, issuers, socket);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return keys.latest.chooseEngineServerAlias(type, issuers, engine);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return of(alias).getCertificateChain(alias);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return of(alias).getPrivateKey(alias);
    }
}
