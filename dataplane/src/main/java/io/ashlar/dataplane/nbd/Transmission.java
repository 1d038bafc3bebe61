package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.front.BytePool;
import io.ashlar.dataplane.front.ClientMetrics;
import io.ashlar.dataplane.front.FairShare;
import io.ashlar.dataplane.front.InputBuffer;
import io.ashlar.dataplane.front.Outbox;
import io.ashlar.dataplane.front.StallDetector;
import io.ashlar.dataplane.front.Window;
import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.ContextStatus;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import io.ashlar.dataplane.nbd.protocol.ExportReply;
import io.ashlar.dataplane.nbd.protocol.NbdError;
import io.ashlar.dataplane.nbd.protocol.Refusal;
import io.ashlar.dataplane.nbd.protocol.Replies;
import io.ashlar.dataplane.nbd.protocol.RequestHeader;
import io.ashlar.dataplane.nbd.protocol.RequestReader;
import io.ashlar.dataplane.nbd.protocol.RequestRules;
import io.ashlar.dataplane.nbd.protocol.Session;
import io.ashlar.dataplane.nbd.protocol.StatusPayload;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * Runs the transmission phase of one NBD connection. It parses requests, counts them towards the
 * connection's limits on requests and bytes in flight ({@code Window}), submits them to the volume,
 * and queues the replies in the order of completion. Runs on the volume's loop.
 *
 * <p>A request can wait in two ways:
 *
 * <ul>
 *   <li>It is "parked" if it would exceed those limits. Nothing after its header is read from the
 *       socket.
 *   <li>It is "deferred" if the volume already has its {@link FairShare} of requests in flight, or
 *       while a {@link CloseProbe} checks that the client is still connected. The server keeps
 *       reading from the socket meanwhile. Otherwise it would not notice if the client closed the
 *       connection, because the close arrives after all earlier data.
 * </ul>
 */
final class Transmission implements BytePool.Holder {

    private static final byte[] NOTHING = {};

    /**
     * A complete, valid request that has reserved {@code cost} bytes of the connection's window.
     */
    private record Received(RequestHeader header, long cost, Runnable submit) {}

    private final ArrayDeque<Received> deferred = new ArrayDeque<>();
    private final Session session;
    private final AttachedVolume volume;
    private final InputBuffer input;
    private final Window window;
    private final FairShare share;
    private final Outbox outbox;
    private final ClientConnection connection;
    private final NbdMetrics metrics;
    private final ClientMetrics clients;
    private final RequestReader reader;
    private final RequestRules rules;
    private final Replies replies;

    private Optional<Refusal> refusal = Optional.empty();
    private long cost;
    private boolean parked;
    private boolean throttled;
    private boolean admitted;
    private final StallDetector incoming = new StallDetector();
    private boolean held;
    private boolean pumping;
    private boolean ending;
    private boolean closed;

    Transmission(
            Session session,
            AttachedVolume volume,
            InputBuffer input,
            Window window,
            FairShare share,
            Outbox outbox,
            ClientConnection connection,
            NbdMetrics metrics,
            ClientMetrics clients) {
        this.clients = clients;
        this.session = session;
        this.volume = volume;
        this.input = input;
        this.window = window;
        this.share = share;
        this.outbox = outbox;
        this.connection = connection;
        this.metrics = metrics;
        this.reader = new RequestReader(session.dialect());
        this.rules = new RequestRules(session);
        this.replies = new Replies(session.dialect());
        window.pool().enter(this);
    }

    /** Processes the input as far as the window allows. */
    void pump() {
        if (pumping || closed || held) {
            return;
        }
        pumping = true;
        boolean more = true;
        while (more && !ending) {
            more = step();
        }
        pumping = false;
        if (!closed) {
            connection.reading(!parked && !ending);
        }
    }

    @Override
    public boolean stalled(long nowNanos, long stallNanos) {
        boolean receiving = admitted && cost > 0 && reader.inPayload();
        boolean sendsNone = incoming.stalled(receiving, nowNanos, stallNanos);
        boolean readsNone = outbox.stalled(nowNanos, stallNanos);
        return sendsNone || readsNone;
    }

    @Override
    public void dropStalled() {
        drop("the client is stalled and holds buffer space that other clients need");
    }

    /** Stops or resumes admitting requests, because of the volume's rate limit. */
    void throttle(boolean on) {
        throttled = on;
    }

    /** Keeps reading, but executes nothing until {@link #resume}. */
    void hold() {
        held = true;
        connection.reading(true);
    }

    /** Ends a {@link #hold}, if there is one. */
    void resume() {
        held = false;
        pump();
    }

    /** Queues a byte of the next reply as a close probe, if a reply is outstanding. */
    void beginReply() {
        if (busy() && !closed) {
            outbox.addAhead(replies.magic());
        }
    }

    /** Returns whether a request is waiting for the window. */
    boolean parked() {
        return parked;
    }

    /**
     * Called after the outbox is flushed. Closes an ending connection once all replies are sent.
     */
    void drained() {
        if (ending && !closed && window.idle()) {
            connection.closeWhenSent();
        }
    }

    /** Stops reading, and closes once every request in flight is answered. */
    void end() {
        ending = true;
        abandonUnread();
        volume.leaving();
        connection.reading(false);
        drained();
    }

    /** Returns whether the client or the server has begun to disconnect. */
    boolean ending() {
        return ending;
    }

    /** Scans the requests that were received but not executed. More may follow. */
    UnprocessedRequests unprocessed() {
        UnprocessedRequests requests =
                new UnprocessedRequests(session.dialect(), reader.ahead(), busy());
        if (parked) {
            requests.scan(reader.header());
        }
        input.peek(requests::scan);
        return requests;
    }

    /** Returns whether requests are in flight. */
    boolean busy() {
        return !window.idle();
    }

    /** Called when the connection has closed. Later results are discarded. */
    void close() {
        closed = true;
        ending = true;
        abandonUnread();
        outbox.clear();
        share.close();
        window.pool().leave(this);
    }

    /** Discards the requests that were not submitted to the volume. */
    private void abandonUnread() {
        while (!deferred.isEmpty()) {
            window.give(deferred.remove().cost());
        }
        if (admitted) {
            admitted = false;
            window.give(cost);
        }
        parked = false;
        window.leave();
        input.release();
    }

    private boolean step() {
        // Submit deferred requests even while throttled, because they hold bytes that other volumes
        // may need.
        if (!deferred.isEmpty() && mayBegin(deferred.element().header())) {
            deferred.remove().submit().run();
            return !closed;
        }
        if (parked) {
            return admit();
        }
        if (input.isEmpty()) {
            return false;
        }
        ByteBuf in = input.first();
        int before = in.readableBytes();
        RequestReader.Step step = reader.next(in);
        incoming.moved(before - in.readableBytes());
        switch (step) {
            case STARVED -> {}
            case HEADER -> begin(reader.header());
            case PAYLOAD -> execute(reader.header(), reader.takePayload());
            case BROKEN -> drop("a request has the wrong magic number");
        }
        return !closed;
    }

    private boolean mayBegin(RequestHeader request) {
        return connection.present() && share.admits(dataBytes(request));
    }

    private static long dataBytes(RequestHeader request) {
        return request.is(Command.READ) || request.is(Command.WRITE) ? request.length() : 0;
    }

    private void begin(RequestHeader request) {
        if (request.is(Command.DISC)) {
            while (!deferred.isEmpty()) {
                deferred.remove().submit().run();
            }
            end();
            return;
        }
        refusal = rules.check(request, volume.info().sizeBytes());
        cost = refusal.isPresent() ? 0 : cost(request);
        parked = true;
    }

    /** Returns the most memory that a request can hold. */
    private long cost(RequestHeader request) {
        return switch (Command.of(request.type())) {
            case READ, WRITE -> request.length();
            case CACHE -> Math.min(request.length(), ExportReply.MAX_PAYLOAD);
            case BLOCK_STATUS -> 16L * Replies.MAX_DESCRIPTORS * session.contexts().size();
            case DISC, FLUSH, TRIM, WRITE_ZEROES -> 0;
        };
    }

    private boolean admit() {
        if (throttled && !window.resuming()) {
            window.leave(); // do not block the pool's queue while throttled
            return false;
        }
        if (!window.take(cost, window.suspended() && waitsForWrites(reader.header()))) {
            return false;
        }
        parked = false;
        admitted = true;
        RequestHeader request = reader.header();
        long payload = request.payloadBytes(session.dialect());
        if (payload == 0) {
            execute(request, NOTHING);
        } else if (refusal.isEmpty()) {
            incoming.restart();
            reader.receive(new byte[(int) payload]);
        } else if (session.dialect() == Dialect.EXTENDED
                && Long.compareUnsigned(payload, ExportReply.MAX_PAYLOAD) > 0) {
            drop("oversized payload of " + Long.toUnsignedString(payload) + " bytes");
            return false;
        } else {
            reader.skip(payload);
        }
        return true;
    }

    /** Whether a request is a write, or would be deferred until earlier writes complete. */
    private boolean waitsForWrites(RequestHeader request) {
        return request.is(Command.WRITE)
                || !deferred.isEmpty()
                || !share.admits(dataBytes(request));
    }

    private void execute(RequestHeader read, byte[] payload) {
        admitted = false;
        RequestHeader request = read;
        List<Integer> contexts = session.contextIds();
        if (refusal.isEmpty() && payload.length > 0 && !request.is(Command.WRITE)) {
            Optional<StatusPayload> asked = StatusPayload.parse(payload, session);
            if (asked.isPresent()) {
                request = asked.get().resolve(request);
                contexts = asked.get().ids();
                refusal = rules.check(request, volume.info().sizeBytes());
            } else {
                refusal = Optional.of(new Refusal(NbdError.EINVAL, "no such metadata context"));
            }
        }
        if (refusal.isPresent()) {
            refuse(request, refusal.get());
        } else {
            received(request, payload, contexts, cost);
        }
    }

    private void received(
            RequestHeader request, byte[] payload, List<Integer> contexts, long cost) {
        if (deferred.isEmpty() && mayBegin(request)) {
            submit(request, payload, contexts, cost);
        } else {
            deferred.add(
                    new Received(request, cost, () -> submit(request, payload, contexts, cost)));
        }
    }

    private void refuse(RequestHeader request, Refusal why) {
        metrics.requests().refused();
        send(replies.failure(request, why.error(), why.message()), cost);
    }

    private void submit(RequestHeader request, byte[] payload, List<Integer> contexts, long cost) {
        Command command = Command.of(request.type());
        if (command != Command.FLUSH && request.length() == 0) {
            send(replies.success(request), cost);
            return;
        }
        long offset = request.offset();
        long length = request.length();
        boolean fua = request.has(Command.FUA);
        switch (command) {
            case READ ->
                    volume.read(
                            offset, (int) length, exchange(request, cost, Transmission::sendData));
            case CACHE -> {
                int cached = (int) Math.min(length, ExportReply.MAX_PAYLOAD);
                volume.read(offset, cached, exchange(request, cost, Transmission::sendSuccess));
            }
            case WRITE ->
                    volume.write(
                            offset,
                            payload,
                            fua,
                            exchange(request, cost, Transmission::sendSuccess));
            case TRIM ->
                    volume.trim(
                            offset,
                            length,
                            fua,
                            exchange(request, cost, Transmission::sendSuccess));
            case WRITE_ZEROES ->
                    volume.zero(
                            offset,
                            length,
                            !request.has(Command.NO_HOLE),
                            fua,
                            exchange(request, cost, Transmission::sendSuccess));
            case FLUSH -> volume.flush(exchange(request, cost, Transmission::sendSuccess));
            case BLOCK_STATUS ->
                    new BlockStatusQuery(
                                    volume,
                                    request,
                                    session,
                                    contexts,
                                    exchange(request, cost, Transmission::sendStatus))
                            .ask();
            case DISC -> throw new IllegalStateException("a disconnect is not submitted");
        }
    }

    private <T> InFlightRequest<T> exchange(
            RequestHeader request, long cost, InFlightRequest.Answer<T> answer) {
        long now = System.nanoTime();
        share.begun(dataBytes(request), now);
        return new InFlightRequest<>(this, request, cost, now, answer);
    }

    <T> void answered(InFlightRequest<T> exchange, T result) {
        if (closed) {
            window.give(exchange.cost());
            return;
        }
        long now = System.nanoTime();
        share.ended(dataBytes(exchange.request()), exchange.startNanos(), now);
        long nanos = now - exchange.startNanos();
        metrics.done(exchange.request(), nanos, clients);
        exchange.answer().send(this, exchange, result);
    }

    void failed(InFlightRequest<?> exchange, NbdError error, String message) {
        if (closed) {
            window.give(exchange.cost());
            return;
        }
        share.ended(dataBytes(exchange.request()), exchange.startNanos(), System.nanoTime());
        metrics.requests().failed(clients);
        send(replies.failure(exchange.request(), error, message), exchange.cost());
    }

    private <T> void sendSuccess(InFlightRequest<T> exchange, T result) {
        send(replies.success(exchange.request()), exchange.cost());
    }

    private void sendStatus(
            InFlightRequest<List<ContextStatus>> exchange, List<ContextStatus> found) {
        send(replies.status(exchange.request(), found), exchange.cost());
    }

    private void sendData(InFlightRequest<byte[]> exchange, byte[] data) {
        RequestHeader request = exchange.request();
        if (session.dialect() == Dialect.SIMPLE) {
            byte[] head = replies.success(request);
            outbox.add(head, 0, head.length);
            outbox.addLast(data, 0, data.length, exchange.cost());
        } else {
            new ReadReply(replies, outbox, request, data).send(exchange.cost());
        }
        connection.flushSoon();
    }

    private void send(byte[] reply, long cost) {
        outbox.addLast(reply, 0, reply.length, cost);
        connection.flushSoon();
    }

    private void drop(String reason) {
        ending = true;
        abandonUnread();
        connection.drop(reason);
    }
}
