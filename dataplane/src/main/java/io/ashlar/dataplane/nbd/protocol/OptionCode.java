package io.ashlar.dataplane.nbd.protocol;

/**
 * The numbers of the supported handshake options (NBD_OPT_*). Any other option is answered with
 * ERR_UNSUP.
 */
public final class OptionCode {

    public static final int EXPORT_NAME = 1;
    public static final int ABORT = 2;
    public static final int LIST = 3;
    public static final int STARTTLS = 5;
    public static final int INFO = 6;
    public static final int GO = 7;
    public static final int STRUCTURED_REPLY = 8;
    public static final int LIST_META_CONTEXT = 9;
    public static final int SET_META_CONTEXT = 10;
    public static final int EXTENDED_HEADERS = 11;

    /**
     * Ashlar's own option: the client of this connection has no earlier writes (nbd.md, "New
     * clients").
     */
    public static final int NEW_CLIENT = 0x41534801;

    /** Ashlar's own option: all earlier clients of the export that it names have ended. */
    public static final int CLIENTS_ENDED = 0x41534802;

    /**
     * Ashlar's own option: STARTTLS by a process of the cluster (nbd.md, "The cluster's own
     * clients").
     */
    public static final int CLUSTER_STARTTLS = 0x41534803;

    /**
     * Ashlar's own option: the client is the runner of a volume's external source, and answers the
     * server's requests from now on (external-sources.md).
     */
    public static final int SERVE_SOURCE = 0x41534804;

    /** Ashlar's own option: the client asks to become a volume's owner (nbd.md, "Owners"). */
    public static final int TAKE = 0x41534805;

    /** Ashlar's own option: an owner gives its volume back. */
    public static final int RELEASE = 0x41534806;

    /**
     * Ashlar's own option: a guest that uses the export is about to migrate to the client's
     * machine.
     */
    public static final int EXPECT_MIGRATION = 0x41534807;

    /** Ashlar's own option: an owner's machine waits for snapshots to freeze volumes for. */
    public static final int AWAIT_FREEZES = 0x41534808;

    /** Ashlar's own option: an owner reports a step of such a freeze. */
    public static final int REPORT_FREEZE = 0x41534809;

    /** Ashlar's own option, which only a host's relay knows: it is to keep a device attached. */
    public static final int KEEP_DEVICE = 0x4153480a;

    private OptionCode() {}
}
