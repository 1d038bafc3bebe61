package io.ashlar.ops.health.notify;

import io.ashlar.common.config.SystemAuthorities;
import io.ashlar.common.config.TrustedAuthorities;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Delivery;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Delivers messages to one receiver. A call blocks, and ends when its thread is interrupted. */
interface Sender {

    /** The timeout of a delivery. A sender applies it to each step, and its caller to the whole. */
    Duration TIMEOUT = Duration.ofSeconds(20);

    /** A failure after which the other recipients have the message. */
    final class PartialDelivery extends IOException {
        private static final long serialVersionUID = 1L;

        PartialDelivery(List<?> refused, String reason) {
            super(Delivery.partialFailure(refused + ": " + reason));
        }
    }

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
            List<Certificate> trusted =
                    authorities.isEmpty()
                            ? SystemAuthorities.read(
                                    Optional.ofNullable(System.getenv("SSL_CERT_FILE")))
                            : SystemAuthorities.parse(authorities);
            if (trusted.isEmpty()) {
                throw new CertificateException("there is no PEM certificate");
            }
            return TrustedAuthorities.context(TrustedAuthorities.manager(trusted));
        } catch (GeneralSecurityException | IOException e) {
            throw new StorageException(
                    ErrorCode.INVALID, "the CA certificates cannot be used: " + Reason.of(e), e);
        }
    }
}
