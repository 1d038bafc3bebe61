package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.SourceOffer;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The client side of the fixed newstyle NBD handshake (doc/proto.md of the NBD project). A
 * connection for the kernel's driver may not use structured replies or contexts, because they
 * change the format of replies.
 */
final class NbdHandshake {

    /**
     * An export as the server describes it.
     *
     * @param bytes the size of the volume
     * @param flags the transmission flags (NBD_FLAG_*)
     * @param volume the volume id, which is never reused in a cluster; empty if the server sends
     *     none
     */
    record Export(long bytes, int flags, Optional<Long> volume) {

        /**
         * Checks after a reconnect that the export is still the same volume, and returns it with
         * its current size.
         *
         * @throws StorageException {@code CONFLICT} if it is another volume or has shrunk
         */
        Export afterReconnect(Export now, HostPort server, String name) {
            boolean other =
                    volume.isPresent() && now.volume.isPresent() && !volume.equals(now.volume);
            if (other || now.bytes < bytes) {
                throw new StorageException(
                        ErrorCode.CONFLICT,
                        "%s now serves another volume named '%s' (%s); the attached volume has %s"
                                .formatted(server, name, now.text(), text()));
            }
            // Keep the id, which is part of the identifier that the driver has stored.
            return new Export(now.bytes, now.flags, volume);
        }

        private String text() {
            return volume.map(id -> "id " + id + ", ").orElse("") + bytes + " bytes";
        }

        private Export with(ByteBuffer info) {
            return switch (info.getShort()) {
                case INFO_EXPORT -> described(info);
                case INFO_DESCRIPTION -> new Export(bytes, flags, idIn(info));
                default -> this;
            };
        }

        private Export described(ByteBuffer info) {
            if (info.remaining() != EXPORT_BYTES) {
                throw protocolError("the server's export information is malformed");
            }
            return new Export(info.getLong(), Short.toUnsignedInt(info.getShort()), volume);
        }

        private static Optional<Long> idIn(ByteBuffer text) {
            Matcher described = DESCRIPTION.matcher(StandardCharsets.UTF_8.decode(text));
            return described.lookingAt()
                    ? Optional.of(Long.parseLong(described.group(1)))
                    : Optional.empty();
        }
    }

    private static final Pattern DESCRIPTION = Pattern.compile("Ashlar volume (\\d{1,18}) of ");

    private static final long GREETING = 0x4e42444d41474943L;
    private static final long OPTION = 0x49484156454f5054L;
    private static final long REPLY = 0x0003e889045565a9L;

    private static final int FIXED_NEWSTYLE = 1;
    private static final int NO_ZEROES = 2;
    private static final int FLAGS = FIXED_NEWSTYLE | NO_ZEROES;
    private static final int EXPORT_NAME = 1;
    private static final int STARTTLS = 5;
    private static final int GO = 7;
    private static final int STRUCTURED_REPLY = 8;
    private static final int SET_META_CONTEXT = 10;
    private static final int EXTENDED_HEADERS = 11;
    private static final int NEW_CLIENT = 0x41534801;
    private static final int CLIENTS_ENDED = 0x41534802;
    private static final int CLUSTER_STARTTLS = 0x41534803;
    private static final int SERVE_SOURCE = 0x41534804;

    private static final int ACK = 1;
    private static final int INFO = 3;
    private static final int META_CONTEXT = 4;
    private static final int ERR_UNSUP = 0x80000001;
    private static final int ERR_TLS_REQD = 0x80000005;
    private static final int INFO_EXPORT = 0;
    private static final int INFO_DESCRIPTION = 2;

    private static final int GREETING_BYTES = 18;
    private static final int REPLY_BYTES = 20;
    private static final int EXPORT_BYTES = 10;
    private static final int PADDING_BYTES = 124;
    private static final int MAX_PAYLOAD = 64 << 10;

    private static final String TLS_REQUIRED = "the server requires TLS; add --tls DIR";

    private final Wire wire;

    NbdHandshake(Wire wire) {
        this.wire = wire;
    }

    /**
     * Reads the server's greeting, which is sent at once, and answers with the client flags.
     *
     * @throws StorageException unless the server uses the fixed newstyle handshake
     */
    void begin() {
        if (!greet().fixed()) {
            throw protocolError("not an NBD server: invalid greeting");
        }
    }

    /**
     * What a server's greeting says.
     *
     * @param fixed whether it survives an option that it does not know
     * @param padded whether its reply to NBD_OPT_EXPORT_NAME ends with zeros
     */
    record Greeting(boolean fixed, boolean padded) {}

    /** Like {@link #begin}, with any newstyle server. */
    Greeting greet() {
        ByteBuffer greeting = ByteBuffer.wrap(wire.receive(GREETING_BYTES));
        int flags = greeting.getShort(16);
        if (greeting.getLong() != GREETING || greeting.getLong() != OPTION) {
            throw protocolError("not an NBD server: invalid greeting");
        }
        wire.send(ByteBuffer.allocate(4).putInt(flags & FLAGS).array());
        return new Greeting((flags & FIXED_NEWSTYLE) != 0, (flags & NO_ZEROES) == 0);
    }

    /**
     * Returns a server's greeting, for a client that continues a handshake after {@link #begin}.
     */
    static ByteBuffer greeting() {
        return ByteBuffer.allocate(GREETING_BYTES)
                .putLong(GREETING)
                .putLong(OPTION)
                .putShort((short) FLAGS)
                .flip();
    }

    /** Checks that such a client answers the greeting as {@link #begin} has. */
    static void checkClientFlags(int flags) {
        if (flags != FLAGS) {
            throw protocolError("the client's handshake flags are not supported: " + flags);
        }
    }

    /**
     * Negotiates STARTTLS. The caller then performs the TLS handshake.
     *
     * @return whether the server accepts the cluster's certificates; an older one does not
     */
    boolean startTls() {
        sendOption(CLUSTER_STARTTLS, new byte[0]);
        if (reply(CLUSTER_STARTTLS).kind == ACK) {
            return true;
        }
        if (!offersTls()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the server does not offer TLS to NBD clients; see --nbd-tls of 'ashlar"
                            + " server'");
        }
        return false;
    }

    /** Like {@link #startTls}, with a server that is no part of the cluster. */
    void startStandardTls() {
        if (!offersTls()) {
            throw protocolError("the server does not offer TLS");
        }
    }

    private boolean offersTls() {
        sendOption(STARTTLS, new byte[0]);
        return reply(STARTTLS).kind == ACK;
    }

    /**
     * Ends the handshake as the runner of a volume's source. The server then sends the requests.
     */
    void serveSource(SourceOffer offer) {
        sendOption(SERVE_SOURCE, offer.encode());
        Reply reply = reply(SERVE_SOURCE);
        if (reply.kind != ACK) {
            throw refused(offer.volume().toString(), reply.kind, reply.payload);
        }
    }

    /**
     * Declares that this connection's client has no earlier writes. An older server refuses that,
     * and may report a loss needlessly.
     */
    void declareNewClient() {
        sendOption(NEW_CLIENT, new byte[0]);
        var _ = reply(NEW_CLIENT);
    }

    /**
     * Declares that all earlier clients of an export have ended. A refusal means only that a loss
     * may be reported needlessly.
     */
    void declareClientsEnded(String export) {
        sendOption(CLIENTS_ENDED, export.getBytes(StandardCharsets.UTF_8));
        var _ = reply(CLIENTS_ENDED);
    }

    /**
     * Asks for 64-bit lengths, which imply structured replies. Returns whether the server agrees.
     */
    boolean extendedHeaders() {
        sendOption(EXTENDED_HEADERS, new byte[0]);
        return reply(EXTENDED_HEADERS).kind == ACK;
    }

    void structuredReplies() {
        if (!offersStructuredReplies()) {
            throw protocolError("the server does not support structured replies");
        }
    }

    /** Asks for structured replies, and returns whether the server agrees. */
    boolean offersStructuredReplies() {
        sendOption(STRUCTURED_REPLY, new byte[0]);
        Reply reply = reply(STRUCTURED_REPLY);
        if (reply.kind == ERR_TLS_REQD) {
            throw new StorageException(ErrorCode.INVALID, TLS_REQUIRED);
        }
        return reply.kind == ACK;
    }

    /** Selects one metadata context, and returns its id unless the server lacks it. */
    List<Integer> selectIfOffered(String export, String context) {
        Map<String, Integer> ids = new HashMap<>();
        var _ = requestContexts(export, List.of(context), ids);
        return Optional.ofNullable(ids.get(context)).stream().toList();
    }

    /**
     * Selects metadata contexts of an export.
     *
     * @return their ids, in the same order
     * @throws StorageException {@code NOT_FOUND} naming the first context that the server does not
     *     offer
     */
    List<Integer> select(String export, List<String> contexts) {
        Map<String, Integer> ids = new HashMap<>();
        Reply reply = requestContexts(export, contexts, ids);
        if (reply.kind != ACK) {
            throw refused(export, reply.kind, reply.payload);
        }
        for (String context : contexts) {
            if (!ids.containsKey(context)) {
                throw new StorageException(
                        ErrorCode.NOT_FOUND,
                        "'" + export + "' does not offer the NBD metadata context " + context);
            }
        }
        return contexts.stream().map(ids::get).toList();
    }

    /** Adds the ids of the contexts that the server offers, and returns its last reply. */
    private Reply requestContexts(String export, List<String> contexts, Map<String, Integer> ids) {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        text(data, export);
        number(data, contexts.size());
        contexts.forEach(context -> text(data, context));
        sendOption(SET_META_CONTEXT, data.toByteArray());
        Reply reply = reply(SET_META_CONTEXT);
        while (reply.kind == META_CONTEXT && reply.payload.remaining() >= Integer.BYTES) {
            int id = reply.payload.getInt();
            ids.put(StandardCharsets.UTF_8.decode(reply.payload).toString(), id);
            reply = reply(SET_META_CONTEXT);
        }
        return reply;
    }

    private static void number(ByteArrayOutputStream out, int value) {
        out.writeBytes(ByteBuffer.allocate(4).putInt(value).array());
    }

    private static void text(ByteArrayOutputStream out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        number(out, bytes.length);
        out.writeBytes(bytes);
    }

    private void sendOption(int option, byte[] data) {
        wire.send(
                ByteBuffer.allocate(16 + data.length)
                        .putLong(OPTION)
                        .putInt(option)
                        .putInt(data.length)
                        .put(data)
                        .array());
    }

    /** One of the replies to an option. */
    private record Reply(int kind, ByteBuffer payload) {}

    private Reply reply(int asked) {
        ByteBuffer header = ByteBuffer.wrap(wire.receive(REPLY_BYTES));
        long magic = header.getLong();
        int option = header.getInt();
        int kind = header.getInt();
        int length = header.getInt();
        if (magic != REPLY || option != asked || length < 0 || length > MAX_PAYLOAD) {
            throw protocolError("the server's reply to option " + asked + " is malformed");
        }
        return new Reply(kind, ByteBuffer.wrap(wire.receive(length)));
    }

    /**
     * Opens a volume with NBD_OPT_GO. The reply may be delayed by a coordinator takeover.
     *
     * @throws StorageException with the server's reason if it refuses
     */
    Export go(String volume) {
        return goIfSupported(volume)
                .orElseThrow(() -> protocolError("the server does not support NBD_OPT_GO"));
    }

    /** Like {@link #go}, but falls back to NBD_OPT_EXPORT_NAME on the same connection. */
    Export open(String export, Greeting server) {
        Optional<Export> opened = server.fixed() ? goIfSupported(export) : Optional.empty();
        if (opened.isPresent()) {
            return opened.get();
        }
        sendOption(EXPORT_NAME, export.getBytes(StandardCharsets.UTF_8));
        try {
            byte[] reply = wire.receive(EXPORT_BYTES + (server.padded() ? PADDING_BYTES : 0));
            return new Export(-1, 0, Optional.empty())
                    .described(ByteBuffer.wrap(reply, 0, EXPORT_BYTES));
        } catch (StorageException e) { // this option can only be refused by disconnecting
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the server may have no export '%s': %s".formatted(export, e.getMessage()),
                    e);
        }
    }

    private Optional<Export> goIfSupported(String volume) {
        byte[] name = volume.getBytes(StandardCharsets.UTF_8);
        sendOption(
                GO,
                ByteBuffer.allocate(4 + name.length + 4)
                        .putInt(name.length)
                        .put(name)
                        .putShort((short) 1)
                        .putShort((short) INFO_DESCRIPTION)
                        .array());
        Export export = new Export(-1, 0, Optional.empty());
        while (true) {
            Reply reply = reply(GO);
            if (reply.kind == ACK && export.bytes() >= 0) {
                return Optional.of(export);
            } else if (reply.kind == ERR_UNSUP) {
                return Optional.empty();
            } else if (reply.kind == INFO && reply.payload.remaining() >= 2) {
                export = export.with(reply.payload);
            } else {
                throw refused(volume, reply.kind, reply.payload);
            }
        }
    }

    private static StorageException refused(String volume, int kind, ByteBuffer why) {
        if (kind == ERR_TLS_REQD) {
            return new StorageException(ErrorCode.INVALID, TLS_REQUIRED);
        }
        String reason = StandardCharsets.UTF_8.decode(why).toString();
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "the server refuses volume '%s': %s"
                        .formatted(volume, reason.isEmpty() ? "error " + (kind & 0xffff) : reason));
    }

    /** Returns whether a failure of the handshake is the server's demand for TLS. */
    static boolean asksForTls(StorageException failure) {
        return TLS_REQUIRED.equals(failure.getMessage());
    }

    private static StorageException protocolError(String what) {
        return new StorageException(ErrorCode.UNAVAILABLE, what);
    }
}
