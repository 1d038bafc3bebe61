package io.ashlar.ops.attach;

import io.ashlar.common.config.Printable;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import io.ashlar.dataplane.nbd.protocol.Handshake;
import io.ashlar.dataplane.nbd.protocol.Magic;
import io.ashlar.dataplane.nbd.protocol.OptionCode;
import io.ashlar.dataplane.nbd.protocol.OptionReply;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a {@link Relay}. It answers the handshake until the client names an export,
 * then passes that option and the later ones to a server, and ends as a {@link Tunnel}. Options
 * that it does not know never reach a server, which would trust them as this machine's.
 */
final class RelayConnection {
    private static final Logger LOG = LoggerFactory.getLogger(RelayConnection.class);

    private static final Duration OPTION_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_OPTIONS = 64;
    private static final int MAX_OPTION_BYTES = 16 << 10;
    private static final int HEADER_BYTES = 16;

    private record Upstream(
            String name, Route.Choice choice, NbdConnector.Connection<NativeSocket> connection) {}

    private final NativeSocket local;
    private final Relay.Client client;
    private Dialect dialect = Dialect.SIMPLE;
    private Optional<Upstream> upstream = Optional.empty();

    /** qemu names a refused export again in its next option, and should not wait twice. */
    private final Map<String, StorageException> refusals = new HashMap<>();

    /** Guarded by this object, so that no thread uses a closed descriptor. */
    private Runnable ending;

    RelayConnection(NativeSocket local, Relay.Client client) {
        this.local = local;
        this.client = client;
        this.ending = local::shutdown;
    }

    /** Makes {@link #serve} return. Thread-safe. */
    synchronized void end() {
        ending.run();
    }

    private synchronized void endWith(Runnable action) {
        ending = action;
    }

    /** Serves the connection, and closes it. */
    void serve() {
        boolean disconnected = false;
        try {
            disconnected = open().map(this::transmit).orElse(false);
        } finally {
            client.ended(disconnected);
        }
    }

    /** Returns the server that has opened an export. Without one, it closes the connection. */
    private Optional<Upstream> open() {
        boolean opened = false;
        try {
            opened = negotiate();
        } catch (StorageException e) {
            LOG.debug("a handshake has ended", e);
        } finally {
            if (!opened) {
                endWith(() -> {});
                upstream.ifPresent(server -> server.connection.close());
                local.close();
            }
        }
        return opened ? upstream : Optional.empty();
    }

    private boolean transmit(Upstream server) {
        client.opened();
        ServedExport export = server.choice.export();
        LOG.info("{} is connected to {}", export.name(), export.server());
        ClientWatch watch = new ClientWatch(server.choice.route().timeouts(), export, dialect);
        Tunnel tunnel = new Tunnel(local, server.connection, watch);
        endWith(tunnel::end);
        tunnel.run();
        return watch.hasDisconnected();
    }

    private boolean negotiate() {
        local.setTimeout(OPTION_TIMEOUT);
        local.send(Handshake.greeting());
        var _ = local.receive(Integer.BYTES); // the client's flags concern only EXPORT_NAME
        for (int count = 0; count < MAX_OPTIONS; count++) {
            ByteBuffer header = ByteBuffer.wrap(local.receive(HEADER_BYTES));
            long magic = header.getLong();
            int option = header.getInt();
            int length = header.getInt();
            if (magic != Magic.OPTION
                    || length < 0
                    || length > MAX_OPTION_BYTES
                    || option == OptionCode.EXPORT_NAME) {
                return false;
            }
            ByteBuffer data = ByteBuffer.wrap(local.receive(length));
            boolean acknowledged = answer(option, data);
            if (option == OptionCode.ABORT) {
                return false;
            }
            if (acknowledged && option == OptionCode.GO) {
                local.setTimeout(Duration.ZERO);
                upstream.orElseThrow().connection.socket().setTimeout(Duration.ZERO);
                return true;
            }
        }
        return false;
    }

    /** Returns whether the option is acknowledged. */
    private boolean answer(int option, ByteBuffer data) {
        try {
            return switch (option) {
                case OptionCode.ABORT -> acknowledge(option, List.of());
                case OptionCode.STRUCTURED_REPLY -> select(option, Dialect.STRUCTURED);
                case OptionCode.EXTENDED_HEADERS -> select(option, Dialect.EXTENDED);
                case OptionCode.INFO,
                        OptionCode.GO,
                        OptionCode.LIST_META_CONTEXT,
                        OptionCode.SET_META_CONTEXT ->
                        forward(option, data);
                default ->
                        client.answer(option, StandardCharsets.UTF_8.decode(data).toString())
                                .map(lines -> acknowledge(option, lines))
                                .orElseGet(() ->
                                        refuse(
                                                option,
                                                OptionReply.ERR_UNSUP,
                                                "the relay does not know this option"));
            };
        } catch (StorageException e) {
            int error =
                    switch (e.code()) {
                        case UNAVAILABLE -> OptionReply.ERR_SHUTDOWN;
                        case NOT_FOUND -> OptionReply.ERR_UNKNOWN;
                        default -> OptionReply.ERR_POLICY;
                    };
            return refuse(option, error, String.valueOf(e.getMessage()));
        }
    }

    private boolean select(int option, Dialect next) {
        if (next.compareTo(dialect) < 0) {
            return refuse(option, OptionReply.ERR_EXT_HEADER_REQD, "extended headers are on");
        }
        dialect = next;
        upstream.ifPresent(this::selectAt);
        return acknowledge(option, List.of());
    }

    private void selectAt(Upstream server) {
        NbdHandshake handshake = new NbdHandshake(server.connection.wire());
        if (dialect == Dialect.STRUCTURED) {
            handshake.structuredReplies();
        } else if (dialect == Dialect.EXTENDED && !handshake.extendedHeaders()) {
            local.shutdown(); // the client has been promised them
        }
    }

    private boolean forward(int option, ByteBuffer data) {
        int length = data.remaining() < Integer.BYTES ? -1 : data.getInt();
        if (length < 0 || length > data.remaining()) {
            return refuse(option, OptionReply.ERR_INVALID, "the option is malformed");
        }
        String name = StandardCharsets.UTF_8.decode(data.slice(Integer.BYTES, length)).toString();
        Route.Choice choice =
                upstream.filter(server -> server.name.equals(name))
                        .map(Upstream::choice)
                        .orElseGet(() -> choose(name));
        try {
            if (upstream.isEmpty()) {
                upstream =
                        Optional.of(
                                new Upstream(
                                        name,
                                        choice,
                                        choice.route()
                                                .connector()
                                                .connectNative(choice.export().server())));
                selectAt(upstream.get());
            }
            return new NbdHandshake(upstream.get().connection.wire())
                    .forward(
                            option,
                            choice.export().name(),
                            data.position(Integer.BYTES + length),
                            local::send);
        } catch (StorageException e) {
            local.shutdown(); // the client reconnects, and another server may answer then
            throw e;
        }
    }

    private Route.Choice choose(String name) {
        upstream.ifPresent(server -> server.connection.close());
        upstream = Optional.empty();
        StorageException earlier = refusals.get(name);
        if (earlier != null) {
            throw earlier;
        }
        try {
            return client.choose(name, () -> !local.isHungUp());
        } catch (StorageException e) {
            LOG.warn("{}", Printable.line(String.valueOf(e.getMessage())));
            refusals.put(name, e);
            throw e;
        }
    }

    private boolean acknowledge(int option, List<String> lines) {
        OptionReply reply = new OptionReply(option);
        lines.forEach(line -> reply.with(OptionReply.SERVER, OptionReply.server(line)));
        local.send(reply.acknowledged());
        return true;
    }

    private boolean refuse(int option, int error, String message) {
        local.send(new OptionReply(option).refused(error, message));
        return false;
    }
}
