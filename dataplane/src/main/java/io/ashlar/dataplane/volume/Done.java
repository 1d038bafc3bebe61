package io.ashlar.dataplane.volume;

/** The result of a successful operation that returns no value. */
public enum Done {
    /** The operation succeeded. */
    DONE
}
