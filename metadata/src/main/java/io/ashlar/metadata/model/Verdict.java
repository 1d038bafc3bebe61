package io.ashlar.metadata.model;

/** An answer that may be unknown, from the best to the worst. */
public enum Verdict {
    YES,
    UNKNOWN,
    NO;

    /** Returns the answer to both questions together. */
    public Verdict and(Verdict other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
