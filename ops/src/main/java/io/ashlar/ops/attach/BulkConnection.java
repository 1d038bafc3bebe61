package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import io.ashlar.dataplane.nbd.protocol.ExportReply;
import io.ashlar.dataplane.nbd.protocol.Magic;
import io.ashlar.dataplane.nbd.protocol.Replies;
import io.ashlar.ops.attach.BulkClient.Run;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * One NBD connection with many requests in flight. Each calling thread blocks until its reply
 * arrives, and a virtual thread reads the replies. Thread-safe. Failures are {@link
 * StorageException}s.
 */
public final class BulkConnection implements AutoCloseable {

    private static final int ERROR_BIT = 0x8000;

    private static final int ENOSPC = 28;
    private static final int ESHUTDOWN = 108;

    /**
     * The other end, by its name in messages. {@code reset} ends the connection without blocking.
     */
    record Peer(String name, Transport wire, Runnable reset) {}

    private final Peer peer;
    private final Dialect dialect;
    private final Transport wire;
    private final NbdHandshake.Export export;
    private final List<Integer> contexts;
    private final boolean extended;
    private final Duration timeout;
    private final ReentrantLock sending = new ReentrantLock();
    private final Map<Long, Request> inFlight = new ConcurrentHashMap<>();
    private final AtomicLong cookies = new AtomicLong();
    private volatile long lastReplyAt = System.nanoTime();
    private volatile Optional<StorageException> broken = Optional.empty();

    /** A request in flight, with the reply chunks received so far. */
    private static final class Request {

        private final long offset;
        private final byte[] data;
        private final Map<Integer, List<Run>> runs = new ConcurrentHashMap<>();
        private final CompletableFuture<Request> answer = new CompletableFuture<>();
        private Optional<StorageException> error = Optional.empty();

        /** The bytes of {@link #data} that the server has sent, or declared to be a hole. */
        private final BitSet covered = new BitSet();

        Request(long offset, byte[] data) {
            this.offset = offset;
            this.data = data;
        }

        /** Bytes that a reply has left out must not pass for zeros. */
        void end() {
            if (error.isEmpty() && covered.nextClearBit(0) < data.length) {
                error = Optional.of(failed("the server's reply lacks a part of the data"));
            }
            error.ifPresentOrElse(answer::completeExceptionally, () -> answer.complete(this));
        }
    }

    /**
     * Takes over a connection after its handshake, and starts reading replies.
     *
     * @param contexts the ids of the selected metadata contexts
     */
    BulkConnection(
            Peer peer,
            NbdHandshake.Export export,
            List<Integer> contexts,
            Dialect dialect,
            Duration timeout) {
        this.peer = peer;
        this.wire = peer.wire;
        this.export = export;
        this.contexts = contexts;
        this.dialect = dialect;
        this.extended = dialect == Dialect.EXTENDED;
        this.timeout = timeout;
        Thread.ofVirtual().name("replies of " + peer.name).start(this::receive);
    }

    /** Connects to an export at one server. Unlike a {@link BulkClient}, it never reconnects. */
    public static BulkConnection attach(NbdConnector connector, HostPort server, String export) {
        return attach(connector, server, export, List.of(), BulkExport.TIMEOUT);
    }

    static BulkConnection attach(
            NbdConnector connector,
            HostPort server,
            String export,
            List<String> contexts,
            Duration timeout) {
        NbdConnector.Connection<SocketWire> connection = connector.connect(server);
        try {
            NbdHandshake handshake = new NbdHandshake(connection.wire());
            boolean extended = !contexts.isEmpty() && handshake.extendedHeaders();
            if (!extended) {
                handshake.structuredReplies();
            }
            List<Integer> ids = contexts.isEmpty() ? List.of() : handshake.select(export, contexts);
            NbdHandshake.Export opened = handshake.go(export);
            connection.socket().setTimeout(Duration.ZERO);
            return new BulkConnection(
                    new Peer(server.toString(), connection.wire(), connection.socket()::reset),
                    opened,
                    ids,
                    extended ? Dialect.EXTENDED : Dialect.STRUCTURED,
                    timeout);
        } catch (StorageException e) {
            connection.close();
            throw e;
        }
    }

    /** Whether the connection leads to this server. */
    boolean isTo(HostPort server) {
        return peer.name.equals(server.toString());
    }

    /** Whether {@link #status} can be used. */
    boolean hasContexts() {
        return !contexts.isEmpty();
    }

    /** Whether the connection has failed or was closed. */
    boolean broken() {
        return broken.isPresent();
    }

    /** The size of the export in bytes. */
    long bytes() {
        return export.bytes();
    }

    /** Reads at an offset in bytes. */
    public byte[] read(long offset, int length) {
        return execute(Command.READ, false, offset, length).data;
    }

    /** Writes at an offset in bytes. */
    public void write(long offset, byte[] data) {
        write(offset, data, 0, data.length, /* fua= */ false);
    }

    /** Writes a part of an array. */
    void write(long offset, byte[] data, int from, int count, boolean fua) {
        execute(Command.WRITE, fua, offset, count, ByteBuffer.wrap(data, from, count));
    }

    /** Zeros a range and frees its space. */
    void zero(long offset, long length, boolean fua) {
        long at = offset;
        while (at < offset + length) {
            int part = (int) Math.min(1 << 30, offset + length - at);
            execute(Command.WRITE_ZEROES, fua, at, part);
            at += part;
        }
    }

    /** Makes all completed writes durable. */
    public void flush() {
        execute(Command.FLUSH, false, 0, 0);
    }

    /** The block status of a range's start, with at least one run per context. */
    List<List<Run>> status(long offset, long wanted) {
        long length = extended ? wanted : Math.min(wanted, 1L << 31);
        Map<Integer, List<Run>> runs = execute(Command.BLOCK_STATUS, false, offset, length).runs;
        if (!runs.keySet().containsAll(contexts)) {
            throw failed("the server's block status reply lacks a requested context");
        }
        return contexts.stream().map(runs::get).toList();
    }

    private byte[] header(Command type, boolean fua, long cookie, long offset, long length) {
        ByteBuffer header =
                ByteBuffer.allocate(dialect.requestBytes())
                        .putInt(extended ? Magic.EXTENDED_REQUEST : Magic.REQUEST)
                        .putShort((short) (fua ? Command.FUA : 0))
                        .putShort((short) type.number())
                        .putLong(cookie)
                        .putLong(offset);
        return (extended ? header.putLong(length) : header.putInt((int) length)).array();
    }

    private Request execute(Command type, boolean fua, long offset, long length) {
        return execute(type, fua, offset, length, ByteBuffer.allocate(0));
    }

    private Request execute(Command type, boolean fua, long offset, long length, ByteBuffer data) {
        Request request = new Request(offset, new byte[type == Command.READ ? (int) length : 0]);
        long cookie = cookies.incrementAndGet();
        inFlight.put(cookie, request);
        watch(request, timeout.toNanos());
        byte[] head = header(type, fua, cookie, request.offset, length);
        sending.lock();
        try {
            wire.sendAll(ByteBuffer.wrap(head), data);
        } catch (StorageException e) {
            abort(e);
        } finally {
            sending.unlock();
        }
        broken.ifPresent(request.answer::completeExceptionally);
        try {
            return request.answer.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StorageException why
                    ? new StorageException(why.code(), peer.name + ": " + why.getMessage(), why)
                    : e;
        }
    }

    /** Starts a request's timeout. A frozen or powered-off server does not close its sockets. */
    private void watch(Request request, long nanos) {
        var _ =
                request.answer
                        .handle((_, _) -> true)
                        .completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS)
                        .thenAccept(answered -> {
                            if (!answered) {
                                overdue(request);
                            }
                        });
    }

    private void overdue(Request request) {
        long left = lastReplyAt + timeout.toNanos() - System.nanoTime();
        if (left > 0) {
            watch(request, left); // other replies arrive, so the server is only slow
        } else {
            StorageException silence = failed("no answer within " + timeout.toSeconds() + " s");
            inFlight.values().forEach(waiting -> waiting.answer.completeExceptionally(silence));
            peer.reset.run();
            abort(silence);
        }
    }

    private void receive() {
        try {
            while (broken.isEmpty()) {
                receiveOne();
                lastReplyAt = System.nanoTime();
            }
        } catch (StorageException e) {
            abort(e);
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            abort(failed("the server sent a malformed reply"));
        }
    }

    private void abort(StorageException why) {
        broken = Optional.of(why);
        inFlight.values().forEach(request -> request.answer.completeExceptionally(why));
        wire.close();
    }

    private void receiveOne() {
        int magic = ByteBuffer.wrap(wire.receive(4)).getInt();
        if (magic == Magic.SIMPLE_REPLY) {
            ByteBuffer reply = ByteBuffer.wrap(wire.receive(12));
            int error = reply.getInt();
            long cookie = reply.getLong();
            Request request = request(cookie);
            if (error != 0) {
                request.error = Optional.of(refused(error, ""));
            } else if (dialect == Dialect.SIMPLE) {
                wire.receiveAll(ByteBuffer.wrap(request.data));
                request.covered.set(0, request.data.length);
            }
            inFlight.remove(cookie);
            request.end();
        } else if (magic == (extended ? Magic.EXTENDED_REPLY : Magic.STRUCTURED_REPLY)) {
            ByteBuffer head = ByteBuffer.wrap(wire.receive(extended ? 28 : 16));
            int flags = head.getShort();
            int type = Short.toUnsignedInt(head.getShort());
            long cookie = head.getLong();
            Request request = request(cookie);
            // An extended header repeats the offset before the length.
            take(
                    request,
                    type,
                    extended ? Math.clamp(head.getLong(20), -1, Integer.MAX_VALUE) : head.getInt());
            if ((flags & Replies.DONE) != 0) {
                inFlight.remove(cookie);
                request.end();
            }
        } else {
            throw failed("the server sent an invalid reply header");
        }
    }

    private Request request(long cookie) {
        Request request = inFlight.get(cookie);
        if (request == null) {
            throw failed("the server replied to an unknown request");
        }
        return request;
    }

    private void take(Request request, int type, int length) {
        if (type == Replies.OFFSET_DATA && length > 8) {
            int at = within(request, ByteBuffer.wrap(wire.receive(8)).getLong(), length - 8);
            wire.receiveAll(ByteBuffer.wrap(request.data, at, length - 8));
        } else if (type == Replies.OFFSET_HOLE && length == 12) {
            ByteBuffer hole = ByteBuffer.wrap(wire.receive(12));
            within(request, hole.getLong(), hole.getInt()); // the array is already zeroed
        } else if (length < 0 || length > ExportReply.MAX_PAYLOAD) {
            throw failed("the server sent an invalid reply length of " + length + " bytes");
        } else {
            take(request, type, ByteBuffer.wrap(wire.receive(length)));
        }
    }

    private int within(Request request, long offset, int length) {
        long at = offset - request.offset;
        if (at < 0 || length < 0 || at + length > request.data.length) {
            throw failed("the server sent data outside the requested range");
        }
        request.covered.set((int) at, (int) at + length);
        return (int) at;
    }

    private void take(Request request, int type, ByteBuffer payload) {
        if (type == (extended ? Replies.BLOCK_STATUS_EXT : Replies.BLOCK_STATUS)) {
            int context = payload.getInt();
            if (extended) {
                payload.getInt(); // the number of runs
            }
            List<Run> runs = new ArrayList<>(payload.remaining() / 8);
            while (payload.hasRemaining()) {
                runs.add(
                        extended
                                ? new Run(payload.getLong(), (int) payload.getLong())
                                : new Run(
                                        Integer.toUnsignedLong(payload.getInt()),
                                        payload.getInt()));
            }
            request.runs.put(context, runs);
        } else if ((type & ERROR_BIT) != 0) {
            int error = payload.getInt();
            int length = Math.min(payload.getShort(), payload.remaining());
            String text = StandardCharsets.UTF_8.decode(payload.slice(6, length)).toString();
            request.error = Optional.of(refused(error, text));
        }
    }

    private static StorageException refused(int error, String text) {
        ErrorCode code =
                switch (error) {
                    case ENOSPC -> ErrorCode.NO_SPACE;
                    case ESHUTDOWN -> ErrorCode.UNAVAILABLE;
                    default -> ErrorCode.IO;
                };
        return new StorageException(code, text.isEmpty() ? "error " + error : text);
    }

    private static StorageException failed(String what) {
        return new StorageException(ErrorCode.UNAVAILABLE, what);
    }

    /** Closes the connection. Requests in flight fail. */
    @Override
    public void close() {
        sending.lock();
        try {
            if (broken.isEmpty()) {
                wire.send(header(Command.DISC, false, 0, 0, 0));
            }
        } catch (StorageException e) {
            abort(e); // the connection has already failed
        } finally {
            sending.unlock();
        }
        abort(new StorageException(ErrorCode.UNAVAILABLE, "the client was closed"));
    }
}
