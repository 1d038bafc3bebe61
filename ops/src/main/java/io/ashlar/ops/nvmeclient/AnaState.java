package io.ashlar.ops.nvmeclient;

/** The asymmetric namespace access (ANA) state of a path, from best to worst. */
public enum AnaState {
    OPTIMIZED,
    NON_OPTIMIZED,
    INACCESSIBLE,
    PERSISTENT_LOSS,
    CHANGE;

    /** Decodes the state field of an ANA group descriptor. */
    static AnaState decode(int field) {
        return switch (field & 0xf) {
            case 1 -> OPTIMIZED;
            case 2 -> NON_OPTIMIZED;
            case 3 -> INACCESSIBLE;
            case 4 -> PERSISTENT_LOSS;
            case 15 -> CHANGE;
            default -> throw Fields.violation("the ANA state " + field + " is reserved");
        };
    }
}
