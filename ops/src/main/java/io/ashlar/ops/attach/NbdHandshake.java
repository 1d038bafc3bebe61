package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.ExportReply;
import io.ashlar.dataplane.nbd.protocol.Magic;
import io.ashlar.dataplane.nbd.protocol.OptionCode;
import io.ashlar.dataplane.nbd.protocol.OptionReply;
import io.ashlar.dataplane.nbd.protocol.SourceOffer;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The client side of the fixed newstyle NBD handshake (doc/proto.md of the NBD project). A
 * connection for the kernel's driver may not use structured replies or contexts, because they
 * change the format of replies.
 */
record NbdHandshake(Transport wire) {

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
                case ExportReply.EXPORT -> described(info);
                case ExportReply.DESCRIPTION -> new Export(bytes, flags, idIn(info));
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

    private static final int FIXED_NEWSTYLE = 1;
    private static final int NO_ZEROES = 2;
    private static final int FLAGS = FIXED_NEWSTYLE | NO_ZEROES;

    private static final int GREETING_BYTES = 18;
    private static final int REPLY_BYTES = 20;
    private static final int EXPORT_BYTES = 10;
    private static final int PADDING_BYTES = 124;
    private static final int MAX_PAYLOAD = 64 << 10;

    private static final String TLS_REQUIRED = "the server requires TLS; add --tls DIR";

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
        if (greeting.getLong() != Magic.GREETING || greeting.getLong() != Magic.OPTION) {
            throw protocolError("not an NBD server: invalid greeting");
        }
        wire.send(ByteBuffer.allocate(4).putInt(flags & FLAGS).array());
        return new Greeting((flags & FIXED_NEWSTYLE) != 0, (flags & NO_ZEROES) == 0);
    }

    /**
     * Negotiates STARTTLS as a process of the cluster. The caller then performs the TLS handshake.
     */
    void startTls() {
        if (!agrees(OptionCode.CLUSTER_STARTTLS)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the server does not offer TLS to NBD clients; see --nbd-tls of 'ashlar server'");
        }
    }

    /** Like {@link #startTls}, with a server that is no part of the cluster. */
    void startStandardTls() {
        if (!agrees(OptionCode.STARTTLS)) {
            throw protocolError("the server does not offer TLS");
        }
    }

    /** Sends an option without data, and returns whether the server acknowledges it. */
    private boolean agrees(int option) {
        return ask(option, new byte[0]).kind == OptionReply.ACK;
    }

    /** Sends an option, and returns the first reply. */
    private Reply ask(int option, byte[] data) {
        sendOption(option, data);
        return reply(option);
    }

    /**
     * Ends the handshake as the runner of a volume's source. The server then sends the requests.
     */
    void serveSource(SourceOffer offer) {
        Reply reply = ask(OptionCode.SERVE_SOURCE, offer.encode());
        if (reply.kind != OptionReply.ACK) {
            throw refused(offer.volume().toString(), reply.kind, reply.payload);
        }
    }

    /**
     * Sends one of Ashlar's options that are answered with lines of text. A server of release
     * 0.3.0, or of another product, has none.
     *
     * @throws StorageException {@code IN_USE} or {@code NOT_FOUND} if every server would refuse it
     */
    List<String> lines(int option, byte[] data) {
        List<String> lines = new ArrayList<>();
        Reply reply = ask(option, data);
        while (reply.kind == OptionReply.SERVER && reply.payload.remaining() > Integer.BYTES) {
            lines.add(
                    StandardCharsets.UTF_8
                            .decode(reply.payload.position(Integer.BYTES))
                            .toString());
            reply = reply(option);
        }
        String reason = StandardCharsets.UTF_8.decode(reply.payload).toString();
        return switch (reply.kind) {
            case OptionReply.ACK, OptionReply.ERR_UNSUP -> lines;
            case OptionReply.ERR_POLICY -> throw new StorageException(ErrorCode.IN_USE, reason);
            case OptionReply.ERR_UNKNOWN -> throw new StorageException(ErrorCode.NOT_FOUND, reason);
            case OptionReply.ERR_TLS_REQD ->
                    throw new StorageException(ErrorCode.INVALID, TLS_REQUIRED);
            default -> throw protocolError(reason);
        };
    }

    /**
     * Sends another client's option, which begins with an export name, with that name replaced. It
     * passes the replies on, and returns whether they end with an acknowledgement.
     */
    boolean forward(int option, String export, ByteBuffer afterName, Consumer<byte[]> replies) {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        text(data, export);
        data.writeBytes(remaining(afterName));
        sendOption(option, data.toByteArray());
        Reply reply;
        do {
            reply = reply(option);
            replies.accept(
                    new OptionReply(option).with(reply.kind, remaining(reply.payload)).bytes());
        } while (reply.kind > OptionReply.ACK);
        return reply.kind == OptionReply.ACK;
    }

    /** Declares that this connection's client has no earlier writes. */
    void declareNewClient() {
        boolean _ = agrees(OptionCode.NEW_CLIENT);
    }

    /**
     * Declares that all earlier clients of an export have ended. A refusal means only that a loss
     * may be reported needlessly.
     */
    void declareClientsEnded(String export) {
        var _ = ask(OptionCode.CLIENTS_ENDED, export.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Asks for 64-bit lengths, which imply structured replies. Returns whether the server agrees.
     */
    boolean extendedHeaders() {
        return agrees(OptionCode.EXTENDED_HEADERS);
    }

    void structuredReplies() {
        if (!offersStructuredReplies()) {
            throw protocolError("the server does not support structured replies");
        }
    }

    /** Asks for structured replies, and returns whether the server agrees. */
    boolean offersStructuredReplies() {
        Reply reply = ask(OptionCode.STRUCTURED_REPLY, new byte[0]);
        if (reply.kind == OptionReply.ERR_TLS_REQD) {
            throw new StorageException(ErrorCode.INVALID, TLS_REQUIRED);
        }
        return reply.kind == OptionReply.ACK;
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
        if (reply.kind != OptionReply.ACK) {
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
        Reply reply = ask(OptionCode.SET_META_CONTEXT, data.toByteArray());
        while (reply.kind == OptionReply.META_CONTEXT
                && reply.payload.remaining() >= Integer.BYTES) {
            int id = reply.payload.getInt();
            ids.put(StandardCharsets.UTF_8.decode(reply.payload).toString(), id);
            reply = reply(OptionCode.SET_META_CONTEXT);
        }
        return reply;
    }

    private static byte[] remaining(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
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
                        .putLong(Magic.OPTION)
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
        if (magic != Magic.OPTION_REPLY || option != asked || length < 0 || length > MAX_PAYLOAD) {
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
        sendOption(OptionCode.EXPORT_NAME, export.getBytes(StandardCharsets.UTF_8));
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
                OptionCode.GO,
                ByteBuffer.allocate(4 + name.length + 4)
                        .putInt(name.length)
                        .put(name)
                        .putShort((short) 1)
                        .putShort((short) ExportReply.DESCRIPTION)
                        .array());
        Export export = new Export(-1, 0, Optional.empty());
        while (true) {
            Reply reply = reply(OptionCode.GO);
            if (reply.kind == OptionReply.ACK && export.bytes() >= 0) {
                return Optional.of(export);
            } else if (reply.kind == OptionReply.ERR_UNSUP) {
                return Optional.empty();
            } else if (reply.kind == OptionReply.INFO && reply.payload.remaining() >= 2) {
                export = export.with(reply.payload);
            } else {
                throw refused(volume, reply.kind, reply.payload);
            }
        }
    }

    private static StorageException refused(String volume, int kind, ByteBuffer why) {
        if (kind == OptionReply.ERR_TLS_REQD) {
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
