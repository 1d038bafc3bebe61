package io.ashlar.metadata.model;

import io.ashlar.common.config.Printable;
import io.ashlar.common.error.ErrorCode;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What the audit log says about an action. Control characters are escaped, so each text is one
 * line.
 *
 * @param source the actor's IP address; empty for the metadata leader
 * @param action the kind of subject and a verb, such as {@code volume.delete}
 * @param result {@link #OK}, or the name of an {@link ErrorCode}
 * @param detail the arguments that matter, or the reason of a refusal; never a secret
 * @param count how many such actions it stands for
 */
public record AuditEntry(
        Kind kind,
        String actor,
        String source,
        String action,
        String subject,
        String result,
        String detail,
        long count) {

    public static final String OK = "ok";

    public static final String ANONYMOUS = "anonymous";

    /** Stands for the values of entries that were counted together. */
    public static final String SEVERAL = "*";

    private static final String NBD = "nbd@";
    private static final String NVME = "nvme@";
    private static final String ATTACH = "volume.attach";
    private static final int MAX_TEXT = 500;

    /** An API token or a join token, which someone may paste where its name is expected. */
    private static final Pattern TOKEN =
            Pattern.compile("ashlar_\\p{XDigit}{64}|ashlar1-[\\w-]{52,}");

    /**
     * Decides how long an entry is kept. No number of entries shortens that. The order is stored.
     */
    public enum Kind {
        CHANGE(400),
        /** A frequent step of a schedule or of replication. */
        ROUTINE(7),
        REFUSAL(90);

        private final int days;

        Kind(int days) {
            this.days = days;
        }

        public Duration retention() {
            return Duration.ofDays(days);
        }
    }

    /** Escapes and shortens the texts. */
    public AuditEntry {
        actor = text(actor);
        source = text(source);
        action = text(action);
        subject = text(subject);
        result = text(result);
        detail = text(detail);
    }

    /** Describes one refused request. */
    public static AuditEntry refusal(
            String actor,
            String source,
            String action,
            String subject,
            ErrorCode code,
            String reason) {
        return new AuditEntry(Kind.REFUSAL, actor, source, action, subject, code.name(), reason, 1);
    }

    /** Describes the refusal of an NBD client, which has a certificate of this name, or none. */
    public static AuditEntry refusedAttachment(
            Optional<String> client, String source, String export) {
        return refusal(
                client.map(name -> NBD + name).orElse(ANONYMOUS),
                source,
                ATTACH,
                export,
                ErrorCode.DENIED,
                "");
    }

    /** Describes the refusal of an NVMe host, which has only stated its name. */
    public static AuditEntry refusedHost(String hostNqn, String source, String subsystem) {
        return refusal(NVME + hostNqn, source, ATTACH, subsystem, ErrorCode.DENIED, "");
    }

    /** Whether it is the refusal of a client, which is all that a server may report. */
    public boolean isRefusedAttachment() {
        return kind == Kind.REFUSAL
                && (actor.startsWith(NBD)
                        || actor.startsWith(NVME)
                        || actor.equals(ANONYMOUS)
                        || actor.equals(SEVERAL))
                && (action.equals(ATTACH) || action.equals(SEVERAL))
                && result.equals(ErrorCode.DENIED.name());
    }

    private static String text(String given) {
        String line = Printable.line(TOKEN.matcher(given).replaceAll("(a token)"));
        return line.codePointCount(0, line.length()) <= MAX_TEXT
                ? line
                : line.substring(0, line.offsetByCodePoints(0, MAX_TEXT - 3)) + "...";
    }

    /** Returns a copy that stands for this many actions. */
    public AuditEntry times(long actions) {
        return new AuditEntry(kind, actor, source, action, subject, result, detail, actions);
    }
}
