package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotName;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Builds the replies to one option: a sequence of messages that ends with an acknowledgement or an
 * error.
 */
public final class OptionReply {

    /** NBD_REP_*: the kinds of replies. */
    public static final int ACK = 1;

    public static final int SERVER = 2;
    public static final int INFO = 3;
    public static final int META_CONTEXT = 4;
    public static final int ERR_UNSUP = 0x80000001;
    public static final int ERR_POLICY = 0x80000002;
    public static final int ERR_INVALID = 0x80000003;
    public static final int ERR_TLS_REQD = 0x80000005;
    public static final int ERR_UNKNOWN = 0x80000006;
    public static final int ERR_SHUTDOWN = 0x80000007;
    public static final int ERR_TOO_BIG = 0x80000009;
    public static final int ERR_EXT_HEADER_REQD = 0x8000000a;

    private static final int HEADER_BYTES = 20;

    private final int option;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream(64);

    public OptionReply(int option) {
        this.option = option;
    }

    /** Adds a message of a kind with its payload. */
    public OptionReply with(int kind, byte[] payload) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        header.putLong(Magic.OPTION_REPLY).putInt(option).putInt(kind).putInt(payload.length);
        out.writeBytes(header.array());
        out.writeBytes(payload);
        return this;
    }

    /** Adds the final acknowledgement. */
    public byte[] acknowledged() {
        return with(ACK, new byte[0]).bytes();
    }

    /** Adds a final error with a message, truncated to the length that the specification allows. */
    public byte[] refused(int error, String message) {
        return with(error, Text.encode(message)).bytes();
    }

    /** Returns the messages so far. */
    public byte[] bytes() {
        return out.toByteArray();
    }

    /**
     * Maps an error about one export. Clients report ERR_UNKNOWN as a missing export, which a
     * backup program would take for a deleted snapshot.
     */
    static int errorFor(ErrorCode code, String export) {
        return code == ErrorCode.UNAVAILABLE && SnapshotName.of(export).isPresent()
                ? ERR_SHUTDOWN
                : errorFor(code);
    }

    /** An owner asks the next server only after ERR_SHUTDOWN, so the other errors must be final. */
    static int errorForOwner(ErrorCode code) {
        return code == ErrorCode.UNAVAILABLE ? ERR_SHUTDOWN : errorFor(code);
    }

    /** Maps an error of the volume directory to an option error. */
    static int errorFor(ErrorCode code) {
        return switch (code) {
            case HELD, IN_USE, READ_ONLY, LOCKED, DENIED, OVER_QUOTA -> ERR_POLICY;
            case INVALID -> ERR_INVALID;
            case NOT_FOUND,
                    ALREADY_EXISTS,
                    CONFLICT,
                    FENCED,
                    NO_SPACE,
                    UNPLACEABLE,
                    UNAVAILABLE,
                    CORRUPT,
                    IO,
                    WRONG_CLUSTER,
                    WRONG_VERSION,
                    LOST_UNFLUSHED ->
                    ERR_UNKNOWN;
        };
    }

    /** The payload of one export in a list. */
    public static byte[] server(String name) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(4 + text.length).putInt(text.length).put(text).array();
    }

    /** The payload of a metadata context. */
    static byte[] metaContext(int id, String name) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(4 + text.length).putInt(id).put(text).array();
    }
}
