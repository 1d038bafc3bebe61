package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.nbd.protocol.HandshakeEffect.AttachExport;
import io.ashlar.dataplane.nbd.protocol.HandshakeEffect.BeginTransmission;
import io.ashlar.dataplane.nbd.protocol.HandshakeEffect.Close;
import io.ashlar.dataplane.nbd.protocol.HandshakeEffect.FindExport;
import io.ashlar.dataplane.nbd.protocol.HandshakeEffect.ListExports;
import io.ashlar.dataplane.nbd.protocol.HandshakeEffect.Send;
import io.ashlar.dataplane.nbd.protocol.HandshakeEffect.StartTls;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.OwnerRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The server side of NBD's fixed newstyle negotiation on one connection, as a state machine without
 * I/O. It handles one option at a time: while a query to the volume directory is pending, the
 * caller must not pass in another option.
 */
public final class Handshake {

    private static final int FIXED_NEWSTYLE = 1;
    private static final int NO_ZEROES = 2;

    /**
     * Stands in for the data of an oversized option, which was skipped. That is enough for most
     * options, because they only check whether any data is present.
     */
    private static final byte[] SOME_DATA = {0};

    private static final String NO_DEFAULT = "there is no default export: name a volume";

    /** Extra options allowed for each listed export, because clients then query each one. */
    private static final int OPTIONS_PER_EXPORT = 4;

    private final TlsMode tls;
    private final Function<String, Access> access;
    private Consumer<String> denied = _ -> {};
    private final int maxOptions;

    private boolean encrypted;
    private boolean fixed;
    private boolean zeroes;
    private boolean newClient;
    private boolean clusterProcess;
    private int options;
    private int mostListed;
    private Dialect dialect = Dialect.SIMPLE;
    private String contextExport = "";
    private List<String> contexts = List.of();
    private PendingQuery pending = new PendingQuery.None();

    /** Starts a handshake on a new connection. */
    public Handshake(TlsMode tls, Function<String, Access> access, int maxOptions) {
        this.tls = tls;
        this.access = access;
        this.maxOptions = maxOptions;
    }

    /**
     * Returns the handshake that follows STARTTLS. It forgets all earlier options, but keeps the
     * client's flags, which are not sent again.
     */
    public Handshake encrypted(Function<String, Access> accessOverTls) {
        Handshake next = new Handshake(tls, accessOverTls, maxOptions);
        next.encrypted = true;
        next.fixed = fixed;
        next.zeroes = zeroes;
        return next;
    }

    /** Returns the server's initial message. */
    public static byte[] greeting() {
        return ByteBuffer.allocate(18)
                .putLong(Magic.GREETING)
                .putLong(Magic.OPTION)
                .putShort((short) (FIXED_NEWSTYLE | NO_ZEROES))
                .array();
    }

    /** Returns whether a directory query is pending. */
    public boolean waiting() {
        return !(pending instanceof PendingQuery.None);
    }

    /** Returns whether the client has declared that it has no earlier writes. */
    public boolean isNewClient() {
        return newClient;
    }

    /**
     * Returns whether the client has started TLS as a process of the cluster. This proves nothing.
     */
    public boolean isClusterProcess() {
        return clusterProcess;
    }

    /** Returns whether the pending {@link FindExport} must also end the volume's loss reports. */
    public boolean endsLossReports() {
        return pending instanceof PendingQuery.Export(int code, _)
                && code == OptionCode.CLIENTS_ENDED;
    }

    /** Returns the offer for which the pending {@link FindExport} must find a coordinator. */
    public Optional<SourceOffer> sourceOffer() {
        return pending instanceof PendingQuery.Source(SourceOffer offer)
                ? Optional.of(offer)
                : Optional.empty();
    }

    /** Applies an input, and returns the effects to perform in order. */
    public List<HandshakeEffect> apply(HandshakeInput input) {
        return switch (input) {
            case HandshakeInput.ClientFlags(int flags) -> clientFlags(flags);
            case HandshakeInput.Option(int code, byte[] data) -> option(code, data, true);
            case HandshakeInput.OversizedOption(int code) -> option(code, SOME_DATA, false);
            case HandshakeInput.Malformed(String reason) -> List.of(new Close(reason));
            case HandshakeInput.Listed(List<ExportInfo> exports) -> listed(exports);
            case HandshakeInput.Found(ExportInfo export) -> found(export);
            case HandshakeInput.Attached(ExportInfo export) -> attached(export);
            case HandshakeInput.Answered(List<String> lines) -> ownerAnswered(lines);
            case HandshakeInput.Failed(ErrorCode code, String message) -> failed(code, message);
            case HandshakeInput.ShuttingDown _ -> shuttingDown();
        };
    }

    private List<HandshakeEffect> clientFlags(int flags) {
        if ((flags & ~(FIXED_NEWSTYLE | NO_ZEROES)) != 0) {
            return List.of(new Close("unknown client flags 0x" + Integer.toHexString(flags)));
        }
        fixed = (flags & FIXED_NEWSTYLE) != 0;
        zeroes = (flags & NO_ZEROES) == 0;
        return List.of();
    }

    private List<HandshakeEffect> option(int code, byte[] data, boolean whole) {
        if (waiting()) {
            throw new IllegalStateException("an option before the answer to " + pending);
        }
        if (++options - OPTIONS_PER_EXPORT * mostListed > maxOptions) {
            return List.of(new Close("more than " + maxOptions + " options"));
        }
        if (tls.isForced() && !encrypted && !allowedBeforeTls(code)) {
            return beforeTls(code);
        }
        return switch (code) {
            case OptionCode.EXPORT_NAME -> exportName(data, whole);
            case OptionCode.ABORT -> List.of(ack(OptionCode.ABORT), new Close("client aborted"));
            case OptionCode.LIST -> data.length > 0 ? takesNoData(code, "LIST") : list();
            case OptionCode.STARTTLS, OptionCode.CLUSTER_STARTTLS -> startTls(code, data);
            case OptionCode.INFO, OptionCode.GO -> whole ? infoOrGo(code, data) : tooBig(code);
            case OptionCode.STRUCTURED_REPLY ->
                    data.length > 0 ? takesNoData(code, "STRUCTURED_REPLY") : structuredReply();
            case OptionCode.EXTENDED_HEADERS ->
                    data.length > 0 ? takesNoData(code, "EXTENDED_HEADERS") : extendedHeaders();
            case OptionCode.NEW_CLIENT ->
                    data.length > 0 ? takesNoData(code, "NEW_CLIENT") : newClient();
            case OptionCode.CLIENTS_ENDED -> whole ? clientsEnded(data) : tooBig(code);
            case OptionCode.SERVE_SOURCE -> serveSource(data);
            case OptionCode.TAKE,
                    OptionCode.RELEASE,
                    OptionCode.EXPECT_MIGRATION,
                    OptionCode.AWAIT_FREEZES,
                    OptionCode.REPORT_FREEZE ->
                    whole ? ownerOption(code, data) : tooBig(code);
            case OptionCode.LIST_META_CONTEXT -> whole ? metaContext(code, data) : tooBig(code);
            case OptionCode.SET_META_CONTEXT -> {
                contexts = List.of(); // even if this option fails
                yield whole ? metaContext(code, data) : tooBig(code);
            }
            default ->
                    refuse(
                            code,
                            OptionReply.ERR_UNSUP,
                            "option " + Integer.toUnsignedString(code) + " is not known");
        };
    }

    private boolean allowedBeforeTls(int code) {
        return fixed
                && (code == OptionCode.STARTTLS
                        || code == OptionCode.CLUSTER_STARTTLS
                        || code == OptionCode.ABORT);
    }

    private List<HandshakeEffect> beforeTls(int code) {
        if (!fixed || code == OptionCode.EXPORT_NAME) {
            return List.of(new Close("TLS is required"));
        }
        return refuse(code, OptionReply.ERR_TLS_REQD, "this server requires TLS");
    }

    private static List<HandshakeEffect> takesNoData(int code, String option) {
        return refuse(code, OptionReply.ERR_INVALID, option + " takes no data");
    }

    private static List<HandshakeEffect> tooBig(int code) {
        return refuse(code, OptionReply.ERR_TOO_BIG, "the option is too long");
    }

    private List<HandshakeEffect> exportName(byte[] data, boolean whole) {
        Optional<String> name =
                whole ? Text.decode(ByteBuffer.wrap(data), data.length) : Optional.empty();
        if (name.isEmpty() || dialect == Dialect.EXTENDED) {
            return List.of(new Close("EXPORT_NAME with no valid name, or after EXTENDED_HEADERS"));
        }
        if (name.get().isEmpty()) {
            return List.of(new Close(NO_DEFAULT));
        }
        if (isDenied(name.get())) {
            return List.of(new Close("not allowed to attach '" + name.get() + "'"));
        }
        pending = new PendingQuery.ExportName(name.get());
        return List.of(new AttachExport(name.get()));
    }

    private List<HandshakeEffect> list() {

        pending = new PendingQuery.Exports();
        return List.of(new ListExports());
    }

    private List<HandshakeEffect> startTls(int code, byte[] data) {
        int error;
        String why;
        if (data.length > 0 || encrypted) {
            error = OptionReply.ERR_INVALID;
            why = encrypted ? "TLS is on already" : "STARTTLS takes no data";
        } else if (tls == TlsMode.OFF || !fixed) {
            error = OptionReply.ERR_POLICY;
            why = "TLS is not configured on this address";
        } else {
            clusterProcess = code == OptionCode.CLUSTER_STARTTLS;
            return List.of(ack(code), new StartTls());
        }
        return refuse(code, error, why);
    }

    private List<HandshakeEffect> infoOrGo(int code, byte[] data) {
        Optional<ExportRequest> parsed = ExportRequest.parse(data);
        if (parsed.isEmpty()) {
            return refuse(code, OptionReply.ERR_INVALID, "malformed INFO or GO");
        }
        ExportRequest request = parsed.get();
        if (mayNotAttach(request.name())) {
            return notAttached(code, request.name());
        }
        pending = new PendingQuery.Export(code, request);
        return List.of(
                code == OptionCode.GO
                        ? new AttachExport(request.name())
                        : new FindExport(request.name()));
    }

    private List<HandshakeEffect> structuredReply() {
        int code = OptionCode.STRUCTURED_REPLY;
        if (dialect == Dialect.EXTENDED) {
            return refuse(code, OptionReply.ERR_EXT_HEADER_REQD, "extended headers are on");
        }
        dialect = Dialect.STRUCTURED;
        return List.of(ack(code));
    }

    private List<HandshakeEffect> extendedHeaders() {
        int code = OptionCode.EXTENDED_HEADERS;
        dialect = Dialect.EXTENDED;
        return List.of(ack(code));
    }

    private List<HandshakeEffect> newClient() {
        newClient = true;
        return List.of(ack(OptionCode.NEW_CLIENT));
    }

    private List<HandshakeEffect> clientsEnded(byte[] data) {
        int code = OptionCode.CLIENTS_ENDED;
        String name = Text.decode(ByteBuffer.wrap(data), data.length).orElse("");
        if (name.isEmpty()) {
            return refuse(code, OptionReply.ERR_INVALID, "CLIENTS_ENDED needs an export name");
        }
        if (access.apply(name) != Access.READ_WRITE) {
            return refuse(code, OptionReply.ERR_POLICY, "not allowed to write to '" + name + "'");
        }
        pending = new PendingQuery.Export(code, new ExportRequest(name, Set.of()));
        return List.of(new FindExport(name));
    }

    /** A client that cannot write attaches without becoming an owner, and so changes nothing. */
    private List<HandshakeEffect> ownerOption(int code, byte[] data) {
        Optional<OwnerRequest> parsed = OwnerOption.parse(code, data);
        if (parsed.isEmpty()) {
            return refuse(code, OptionReply.ERR_INVALID, "the option is malformed");
        }
        if (parsed.get() instanceof OwnerRequest.OfExport request) {
            if (mayNotAttach(request.export())) {
                return notAttached(code, request.export());
            }
            if (access.apply(request.export()) != Access.READ_WRITE) {
                return lines(code, List.of());
            }
        }
        pending = new PendingQuery.Ownership(code);
        return List.of(new HandshakeEffect.Forward(parsed.get()));
    }

    private List<HandshakeEffect> ownerAnswered(List<String> lines) {
        return switch (answered()) {
            case PendingQuery.Ownership(int code) -> lines(code, lines);
            case PendingQuery other ->
                    throw new IllegalStateException(other + " got the wrong kind of answer");
        };
    }

    private List<HandshakeEffect> lines(int code, List<String> lines) {
        OptionReply reply = new OptionReply(code);
        lines.stream()
                .filter(line -> access.apply(line.split(" ", 2)[0]) == Access.READ_WRITE)
                .forEach(line -> reply.with(OptionReply.SERVER, OptionReply.server(line)));
        return List.of(new Send(reply.acknowledged()));
    }

    /** The offer's token authorizes it, so the access rules do not apply. */
    private List<HandshakeEffect> serveSource(byte[] data) {
        Optional<SourceOffer> offer = SourceOffer.parse(data);
        if (offer.isEmpty()) {
            return refuse(
                    OptionCode.SERVE_SOURCE, OptionReply.ERR_INVALID, "malformed SERVE_SOURCE");
        }
        pending = new PendingQuery.Source(offer.get());
        return List.of(new FindExport(offer.get().volume().toString()));
    }

    private List<HandshakeEffect> metaContext(int code, byte[] data) {
        if (dialect == Dialect.SIMPLE) {
            return refuse(code, OptionReply.ERR_INVALID, "negotiate STRUCTURED_REPLY first");
        }
        Optional<ContextRequest> parsed = ContextRequest.parse(data);
        if (parsed.isEmpty()) {
            return refuse(code, OptionReply.ERR_INVALID, "malformed metadata context query");
        }
        ContextRequest request = parsed.get();
        if (mayNotAttach(request.name())) {
            return notAttached(code, request.name());
        }
        pending = new PendingQuery.Contexts(code, request);
        return List.of(new FindExport(request.name()));
    }

    private List<HandshakeEffect> listed(List<ExportInfo> exports) {
        answered();
        mostListed = Math.max(mostListed, exports.size());
        OptionReply reply = new OptionReply(OptionCode.LIST);
        for (ExportInfo export : exports) {
            if (access.apply(export.name()) != Access.NONE) {
                reply.with(OptionReply.SERVER, OptionReply.server(export.name()));
            }
        }
        return List.of(new Send(reply.acknowledged()));
    }

    private List<HandshakeEffect> found(ExportInfo export) {
        return switch (answered()) {
            case PendingQuery.Export(int code, ExportRequest request) ->
                    List.of(
                            code == OptionCode.CLIENTS_ENDED
                                    ? ack(code)
                                    : send(code, export, request));
            case PendingQuery.Contexts(int code, ContextRequest request) ->
                    contexts(code, request, export);
            case PendingQuery.Source _ -> List.of(ack(OptionCode.SERVE_SOURCE));
            case PendingQuery other ->
                    throw new IllegalStateException(other + " got the wrong kind of answer");
        };
    }

    private List<HandshakeEffect> contexts(int code, ContextRequest request, ExportInfo export) {
        boolean set = code == OptionCode.SET_META_CONTEXT;
        List<String> found = set ? request.selected(export) : request.listed(export);
        if (set) {
            contextExport = request.name();
            contexts = found;
        }
        OptionReply reply = new OptionReply(code);
        for (int i = 0; i < found.size(); i++) {
            int id = set ? i + 1 : 0;
            reply.with(OptionReply.META_CONTEXT, OptionReply.metaContext(id, found.get(i)));
        }
        return List.of(new Send(reply.acknowledged()));
    }

    private List<HandshakeEffect> attached(ExportInfo export) {
        return switch (answered()) {
            case PendingQuery.ExportName(String name) -> {
                Session session = session(name, export);
                yield List.of(
                        new Send(ExportReply.bare(export, session, zeroes)),
                        new BeginTransmission(session));
            }
            case PendingQuery.Export(int code, ExportRequest request) ->
                    List.of(
                            send(code, export, request),
                            new BeginTransmission(session(request.name(), export)));
            case PendingQuery other ->
                    throw new IllegalStateException(other + " got the wrong kind of answer");
        };
    }

    private List<HandshakeEffect> failed(ErrorCode code, String message) {
        return switch (answered()) {
            case PendingQuery.None() ->
                    throw new IllegalStateException("a failure arrived while no query was pending");
            case PendingQuery.Exports() ->
                    refuse(OptionCode.LIST, OptionReply.errorFor(code), message);
            case PendingQuery.ExportName(_) -> List.of(new Close(message));
            case PendingQuery.Ownership(int option) ->
                    refuse(option, OptionReply.errorForOwner(code), message);
            case PendingQuery.Source _ ->
                    refuse(OptionCode.SERVE_SOURCE, OptionReply.errorFor(code), message);
            case PendingQuery.Export(int option, ExportRequest request) ->
                    refuse(option, OptionReply.errorFor(code, request.name()), message);
            case PendingQuery.Contexts(int option, ContextRequest request) ->
                    refuse(option, OptionReply.errorFor(code, request.name()), message);
        };
    }

    private List<HandshakeEffect> shuttingDown() {
        Close close = new Close("the server is closing");
        return switch (answered()) {
            case PendingQuery.None() -> List.of(close);
            case PendingQuery.ExportName(_) -> List.of(close);
            case PendingQuery.Source _ -> List.of(shutdown(OptionCode.SERVE_SOURCE), close);
            case PendingQuery.Exports() -> List.of(shutdown(OptionCode.LIST), close);
            case PendingQuery.Export(int option, _) -> List.of(shutdown(option), close);
            case PendingQuery.Contexts(int option, _) -> List.of(shutdown(option), close);
            case PendingQuery.Ownership(int option) -> List.of(shutdown(option), close);
        };
    }

    private PendingQuery answered() {
        PendingQuery query = pending;
        pending = new PendingQuery.None();
        return query;
    }

    private Session session(String name, ExportInfo export) {
        List<String> selected = contextExport.equals(name) ? contexts : List.of();
        Access granted = access.apply(name);
        boolean lowered = export.readOnly() && granted == Access.READ_WRITE;
        return new Session(name, dialect, selected, lowered ? Access.READ_ONLY : granted);
    }

    private Send send(int code, ExportInfo export, ExportRequest request) {
        return new Send(
                ExportReply.informed(
                        code, export, session(request.name(), export), request.wanted()));
    }

    private boolean mayNotAttach(String name) {
        return name.isEmpty() || isDenied(name);
    }

    private boolean isDenied(String name) {
        boolean refused = access.apply(name) == Access.NONE;
        if (refused) {
            denied.accept(name);
        }
        return refused;
    }

    /** Sets what is told of each export that the client names, and has no access to. */
    public void whenDenied(Consumer<String> listener) {
        denied = listener;
    }

    private List<HandshakeEffect> notAttached(int code, String name) {
        if (name.isEmpty()) {
            return refuse(code, OptionReply.ERR_UNKNOWN, NO_DEFAULT);
        }
        boolean chooses = code == OptionCode.INFO || code == OptionCode.GO;
        if (chooses && tls == TlsMode.OPTIONAL && !encrypted) {
            // A client certificate might grant access, so ask for TLS.
            return refuse(
                    code,
                    OptionReply.ERR_TLS_REQD,
                    "'" + name + "' is not available to clients without TLS");
        }
        return refuse(code, OptionReply.ERR_POLICY, "not allowed to attach '" + name + "'");
    }

    private static Send shutdown(int code) {
        return new Send(
                new OptionReply(code).refused(OptionReply.ERR_SHUTDOWN, "the server is closing"));
    }

    private static Send ack(int code) {
        return new Send(new OptionReply(code).acknowledged());
    }

    private static List<HandshakeEffect> refuse(int code, int error, String message) {
        return List.of(new Send(new OptionReply(code).refused(error, message)));
    }
}
