package io.ashlar.metadata.model;

/**
 * A condition that needs an operator's attention.
 *
 * @param kind a stable identifier for scripts, from {@link ProblemKind}; later versions may add
 *     kinds
 * @param subject the name of the server or volume concerned
 * @param message one line that describes the problem and its remedy
 */
public record Problem(String kind, String subject, String message) {

    /** Whether it is of this kind. */
    public boolean is(ProblemKind wanted) {
        return kind.equals(wanted.id());
    }
}
