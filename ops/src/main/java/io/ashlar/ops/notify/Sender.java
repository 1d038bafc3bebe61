package io.ashlar.ops.notify;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Delivers messages to one receiver. A call blocks, and ends when its thread is interrupted. */
interface Sender {

    /** The timeout of each step of a delivery. */
    Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Delivers a message.
     *
     * @throws IOException with a message that contains no secret
     */
    void send(Message message) throws IOException, InterruptedException;

    /**
     * Returns the sender for these settings.
     *
     * @throws StorageException {@code INVALID} if an address or a secret cannot be used
     */
    static Sender of(ReceiverSettings settings) {
        return settings.kind() == ReceiverSettings.Kind.MAIL
                ? new MailSender(settings, tls(settings.authorities()))
                : new WebhookSender(settings, tls(settings.authorities()));
    }

    private static SSLContext tls(String authorities) {
        try {
            if (authorities.isEmpty()) {
                return SSLContext.getDefault();
            }
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate authority :
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(
                                    new ByteArrayInputStream(
                                            authorities.getBytes(StandardCharsets.UTF_8)))) {
                trusted.setCertificateEntry("ca-" + trusted.size(), authority);
            }
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new StorageException(
                    ErrorCode.INVALID, "the CA certificates cannot be used: " + Reason.of(e), e);
        }
    }
}
