package io.ashlar.dataplane.simulation;

/** Thrown when a checker finds that a guarantee was violated. */
final class Violation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String check;

    /**
     * Creates a violation.
     *
     * @param check the name of the checker
     * @param what a description of the violation
     */
    Violation(String check, String what) {
        super(check + ": " + what);
        this.check = check;
    }

    String check() {
        return check;
    }
}
