package io.ashlar.ops.health.notify;

import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.ops.cluster.ReceiverSecrets;
import io.ashlar.ops.json.Json;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;

/**
 * Where and how a receiver gets its messages. It is stored as JSON, so components may be added, but
 * not renamed. A text that does not apply is empty.
 *
 * @param url the webhook's address, or the mail server's as {@code smtp://}, {@code smtps://} or
 *     {@code smtp+starttls://}
 * @param secret the bearer token, or the password of {@code user}
 * @param authorities the CA certificates in PEM that replace those of the system
 * @param periodSeconds the time between the pings of a watchdog
 */
public record ReceiverSettings(
        Kind kind,
        String url,
        List<String> to,
        String from,
        String user,
        String secret,
        String authorities,
        long periodSeconds) {

    /** The kinds of receivers. */
    public enum Kind {
        MAIL,
        WEBHOOK,
        SLACK,
        NTFY,
        WATCHDOG;

        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Copies the list. */
    public ReceiverSettings {
        to = List.copyOf(to);
    }

    /**
     * Returns the row of a new receiver, for which a test message is due.
     *
     * @throws StorageException {@code INVALID} if an address or a secret cannot be used
     */
    public ReceiverRow toRow(String name, Optional<SealingKey> key) {
        var _ = Sender.of(this);
        String target = kind == Kind.MAIL ? String.join(", ", to) : URI.create(url).getHost();
        return ReceiverSecrets.newRow(name, kind.id(), target, Json.line(this), key);
    }

    /** Reads the settings of a row. */
    static ReceiverSettings of(ReceiverRow row, Supplier<Optional<SealingKey>> key) {
        String json =
                ReceiverSecrets.settings(row, key)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.LOCKED,
                                        "the metadata peer lacks the cluster's "
                                                + SealingKey.FILE));
        try {
            return Json.MAPPER.readValue(json, ReceiverSettings.class);
        } catch (JacksonException _) { // its message may quote a secret
            throw new StorageException(
                    ErrorCode.WRONG_VERSION, "this version cannot read the receiver's settings");
        }
    }

    @Override
    public String toString() {
        return "the settings of a receiver";
    }

    static boolean isWatchdog(ReceiverRow row) {
        return row.kind().equals(Kind.WATCHDOG.id());
    }
}
