package io.ashlar.dataplane.nbd.protocol;

/** The form of requests and replies in the transmission phase, as negotiated. */
public enum Dialect {
    /** Compact requests, one simple reply each. */
    SIMPLE,
    /** Compact requests, replies in chunks. */
    STRUCTURED,
    /** Requests and chunks with 64-bit lengths. */
    EXTENDED;

    /** Returns the size of a request header. */
    public int requestBytes() {
        return this == EXTENDED ? 32 : 28;
    }

    /** Returns the header size of a chunk or simple reply. */
    int replyBytes() {
        return switch (this) {
            case SIMPLE -> 16;
            case STRUCTURED -> 20;
            case EXTENDED -> 32;
        };
    }
}
