package io.ashlar.metadata.model;

import java.util.List;
import java.util.Optional;

/**
 * A condition that needs an operator's attention. The message is only for people: code reads the
 * other components. A leader of 0.3.0 sends only the first three.
 *
 * @param kind a stable identifier from {@link ProblemKind}; later versions may add kinds
 * @param subject the name of the server or volume concerned
 * @param message one line that describes the problem and its remedy
 * @param remedies the actions that the message advises
 * @param detail a further fact, for the kinds that document one; otherwise empty
 * @param causes the faults that lead to it, for the problems of a volume's mirrors and data
 * @param sinceMillis a time since which it has lasted, in ms since 1970. It is taken only from the
 *     tables, so that every leader tells the same; empty if they record none
 */
public record Problem(
        String kind,
        String subject,
        String message,
        List<Remedy> remedies,
        String detail,
        List<Cause> causes,
        Optional<Long> sinceMillis) {

    /**
     * One fault that leads to a problem.
     *
     * @param kind a stable identifier, such as {@code power-loss}; later versions may add kinds
     * @param subject the server with the fault, or else the snapshot, key or blocks concerned
     */
    public record Cause(String kind, String subject) {}

    /** Copies the lists. */
    public Problem {
        remedies = List.copyOf(remedies);
        causes = List.copyOf(causes);
    }

    /** Creates a problem that no action remedies. */
    public Problem(String kind, String subject, String message) {
        this(kind, subject, message, List.of(), "", List.of(), Optional.empty());
    }

    /** Whether it is of this kind. */
    public boolean is(ProblemKind wanted) {
        return kind.equals(wanted.id());
    }

    public Problem withDetail(String fact) {
        return new Problem(kind, subject, message, remedies, fact, causes, sinceMillis);
    }

    public Problem withCauses(List<Cause> found) {
        return new Problem(kind, subject, message, remedies, detail, found, sinceMillis);
    }

    /** Returns a copy that has lasted since this time, unless that is still to come. */
    public Problem since(long millis, long nowMillis) {
        return new Problem(
                kind,
                subject,
                message,
                remedies,
                detail,
                causes,
                Optional.of(millis).filter(_ -> millis <= nowMillis));
    }
}
