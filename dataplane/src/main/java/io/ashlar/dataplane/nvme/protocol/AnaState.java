package io.ashlar.dataplane.nvme.protocol;

/** The Asymmetric Namespace Access state of a path. */
public enum AnaState {
    OPTIMIZED(1),
    NON_OPTIMIZED(2),
    INACCESSIBLE(3);

    private final int code;

    AnaState(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }
}
