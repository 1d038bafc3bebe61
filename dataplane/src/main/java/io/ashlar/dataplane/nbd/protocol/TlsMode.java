package io.ashlar.dataplane.nbd.protocol;

/** The TLS policy of a listener. The NBD specification's names are in parentheses. */
public enum TlsMode {
    /** Plain connections only (NOTLS). */
    OFF,
    /** The client chooses (SELECTIVETLS, with no export that requires TLS). */
    OPTIONAL,
    /** No option but STARTTLS and ABORT is answered before TLS (FORCEDTLS). */
    REQUIRED,
    /** Like {@link #REQUIRED}, and the client must present a certificate. */
    MUTUAL;

    /** Returns whether clients without TLS are refused. */
    public boolean isForced() {
        return this == REQUIRED || this == MUTUAL;
    }
}
