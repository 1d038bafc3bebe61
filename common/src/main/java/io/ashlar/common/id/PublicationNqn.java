package io.ashlar.common.id;

import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The subsystem NQN under which a host uses one publication. A kernel keeps its queued writes for
 * as long as it knows a subsystem, and sends them on any path to it. A publication that may follow
 * an ended one therefore has its number in the NQN.
 *
 * @param base the NQN of the volume or snapshot
 * @param number the number of the publication; 0 if the NQN does not include it
 */
public record PublicationNqn(SubsystemNqn base, long number) {

    private static final Pattern NUMBERED = Pattern.compile("(.*):p([1-9][0-9]{0,17})");

    /** Returns the NQN without a number. */
    public static PublicationNqn of(SubsystemNqn base) {
        return new PublicationNqn(base, 0);
    }

    /** Parses the output of {@link #toString}, or returns empty if the text has another form. */
    public static Optional<PublicationNqn> parse(String text) {
        Matcher parts = NUMBERED.matcher(text);
        return parts.matches()
                ? SubsystemNqn.parse(parts.group(1))
                        .map(base -> new PublicationNqn(base, Long.parseLong(parts.group(2))))
                : SubsystemNqn.parse(text).map(PublicationNqn::of);
    }

    public boolean isNumbered() {
        return number != 0;
    }

    /** Returns the UUID of the namespace, which is the same for all publications. */
    public UUID namespaceUuid() {
        return base.namespaceUuid();
    }

    /** Formats the name as {@code BASE[:pNUMBER]}. */
    @Override
    public String toString() {
        return isNumbered() ? base + ":p" + number : base.toString();
    }
}
