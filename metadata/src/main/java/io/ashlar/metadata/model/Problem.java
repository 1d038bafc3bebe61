package io.ashlar.metadata.model;

import java.util.List;

/**
 * A condition that needs an operator's attention. The message is only for people: code reads the
 * other components. A leader of 0.3.0 sends neither remedies nor a detail.
 *
 * @param kind a stable identifier from {@link ProblemKind}; later versions may add kinds
 * @param subject the name of the server or volume concerned
 * @param message one line that describes the problem and its remedy
 * @param remedies the actions that the message advises
 * @param detail a further fact, for the kinds that document one; otherwise empty
 */
public record Problem(
        String kind, String subject, String message, List<Remedy> remedies, String detail) {

    /** Copies the list. */
    public Problem {
        remedies = List.copyOf(remedies);
    }

    /** Creates a problem that no action remedies. */
    public Problem(String kind, String subject, String message) {
        this(kind, subject, message, List.of(), "");
    }

    /** Whether it is of this kind. */
    public boolean is(ProblemKind wanted) {
        return kind.equals(wanted.id());
    }

    public Problem withDetail(String fact) {
        return new Problem(kind, subject, message, remedies, fact);
    }
}
