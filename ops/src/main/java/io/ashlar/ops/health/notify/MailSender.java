package io.ashlar.ops.health.notify;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Printable;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import jakarta.mail.Address;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Delivers messages by SMTP. */
final class MailSender implements Sender {

    private final ReceiverSettings settings;
    private final SSLContext tls;
    private final InternetAddress from;
    private final List<InternetAddress> to;

    MailSender(ReceiverSettings settings, SSLContext tls) {
        this.settings = settings;
        this.tls = tls;
        this.from = address(settings.from());
        this.to = settings.to().stream().map(MailSender::address).toList();
    }

    private static InternetAddress address(String text) {
        try {
            InternetAddress address = new InternetAddress(text, /* strict= */ true);
            if (text.matches("[!-~]+") && text.equals(address.getAddress()) && !address.isGroup()) {
                return address;
            }
        } catch (AddressException _) {
            // reported below
        }
        throw new StorageException(
                ErrorCode.INVALID,
                "'%s' is not a mail address of the form name@example.com"
                        .formatted(Printable.line(text)));
    }

    @Override
    public void send(Message message) throws IOException {
        MimeMessage mail = new MimeMessage(Session.getInstance(properties()));
        try {
            mail.setFrom(from);
            mail.setRecipients(MimeMessage.RecipientType.TO, to.toArray(InternetAddress[]::new));
            // A mail reader would decode a name that looks like an encoded word.
            mail.setSubject(message.title().replace("=?", "= ?"), "UTF-8");
            mail.setHeader("Auto-Submitted", "auto-generated");
            mail.setText(message.text(), "UTF-8");
            if (settings.user().isEmpty()) {
                Transport.send(mail);
            } else {
                Transport.send(mail, settings.user(), settings.secret());
            }
        } catch (MessagingException e) {
            if (e instanceof SendFailedException partial
                    && !addresses(partial.getValidSentAddresses()).isEmpty()) {
                List<Address> refused = new ArrayList<>(to);
                refused.removeAll(addresses(partial.getValidSentAddresses()));
                throw new PartialDelivery(
                        refused, Reason.of(Objects.requireNonNullElse(e.getCause(), e)));
            }
            throw new IOException(
                    e.getMessage() + (e.getCause() == null ? "" : ": " + Reason.of(e.getCause())));
        }
    }

    private static List<Address> addresses(Address @Nullable [] array) {
        return array == null ? List.of() : List.of(array);
    }

    private Properties properties() {
        String[] url = settings.url().split("://", 2);
        HostPort server = HostPort.parse(url[1]);
        boolean startTls = url[0].equals("smtp+starttls");
        Properties properties = new Properties();
        Map.of(
                        "host", server.host(),
                        "port", server.port(),
                        "ssl.enable", url[0].equals("smtps"),
                        "starttls.enable", startTls,
                        "starttls.required", startTls,
                        "ssl.checkserveridentity", true,
                        "auth", !settings.user().isEmpty(),
                        "connectiontimeout", TIMEOUT.toMillis(),
                        "timeout", TIMEOUT.toMillis(),
                        "quitwait", false)
                .forEach((name, value) -> properties.put("mail.smtp." + name, value.toString()));
        properties.put("mail.smtp.ssl.socketFactory", tls.getSocketFactory());
        properties.put("mail.smtp.sendpartial", "true");
        properties.put("mail.smtp.socketFactory.fallback", "false");
        properties.put("mail.from", from.getAddress()); // also the domain of the message id
        return properties;
    }
}
