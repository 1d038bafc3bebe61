package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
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
final class BulkConnection implements AutoCloseable {

    /** The maximum length of a read or write. */
    private static final int MAX_PAYLOAD_BYTES = 32 << 20;

    private static final int REQUEST = 0x25609513;
    private static final int SIMPLE_REPLY = 0x67446698;
    private static final int CHUNK = 0x668e33ef;
    private static final int REQUEST_BYTES = 28;
    private static final int EXTENDED_REQUEST = 0x21e41c71;
    private static final int EXTENDED_CHUNK = 0x6e8a278c;
    private static final int EXTENDED_REQUEST_BYTES = 32;

    private static final short READ = 0;
    private static final short WRITE = 1;
    private static final short DISCONNECT = 2;
    private static final short FLUSH = 3;
    private static final short WRITE_ZEROES = 6;
    private static final short BLOCK_STATUS = 7;

    private static final short FUA = 1;
    private static final int DONE = 1;
    private static final int OFFSET_DATA = 1;
    private static final int OFFSET_HOLE = 2;
    private static final int STATUS = 5;
    private static final int EXTENDED_STATUS = 6;
    private static final int ERROR_BIT = 0x8000;

    private static final int ENOSPC = 28;
    private static final int ESHUTDOWN = 108;

    /** The forms of replies that a handshake can negotiate. */
    enum Replies {
        SIMPLE,
        STRUCTURED,
        EXTENDED
    }

    /**
     * The other end, by its name in messages. {@code reset} ends the connection without blocking.
     */
    record Peer(String name, Transport wire, Runnable reset) {}

    /** The result of a handshake, with the ids of the selected metadata contexts. */
    record Negotiated(NbdHandshake.Export export, List<Integer> contexts, Replies replies) {}

    private final Peer peer;
    private final boolean simple;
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

    private BulkConnection(Peer peer, Negotiated negotiated, Duration timeout) {
        this.peer = peer;
        this.wire = peer.wire;
        this.export = negotiated.export;
        this.contexts = negotiated.contexts;
        this.simple = negotiated.replies == Replies.SIMPLE;
        this.extended = negotiated.replies == Replies.EXTENDED;
        this.timeout = timeout;
    }

    /** Takes over a connection after its handshake. */
    static BulkConnection start(Peer peer, Negotiated negotiated, Duration timeout) {
        BulkConnection connection = new BulkConnection(peer, negotiated, timeout);
        Thread.ofVirtual().name("replies of " + peer.name).start(connection::receive);
        return connection;
    }

    static BulkConnection attach(HostPort server, BulkExport export, List<String> contexts) {
        NbdConnector.Connection<SocketWire> connection =
                NbdConnector.of(export.tls()).connect(server);
        try {
            NbdHandshake handshake = new NbdHandshake(connection.wire());
            boolean extended = !contexts.isEmpty() && handshake.extendedHeaders();
            if (!extended) {
                handshake.structuredReplies();
            }
            List<Integer> ids =
                    contexts.isEmpty() ? List.of() : handshake.select(export.name(), contexts);
            Negotiated negotiated =
                    new Negotiated(
                            handshake.go(export.name()),
                            ids,
                            extended ? Replies.EXTENDED : Replies.STRUCTURED);
            connection.socket().setTimeout(Duration.ZERO);
            return start(
                    new Peer(server.toString(), connection.wire(), connection.socket()::reset),
                    negotiated,
                    export.patience());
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
    byte[] read(long offset, int length) {
        Request request = new Request(offset, new byte[length]);
        return execute(READ, false, length, request, new byte[0], 0, 0).data;
    }

    /** Writes a part of an array. */
    void write(long offset, byte[] data, int from, int count, boolean fua) {
        execute(WRITE, fua, count, new Request(offset, new byte[0]), data, from, count);
    }

    /** Zeros a range and frees its space. */
    void zero(long offset, long length, boolean fua) {
        long at = offset;
        while (at < offset + length) {
            int part = (int) Math.min(1 << 30, offset + length - at);
            execute(WRITE_ZEROES, fua, part, new Request(at, new byte[0]), new byte[0], 0, 0);
            at += part;
        }
    }

    /** Makes all completed writes durable. */
    void flush() {
        execute(FLUSH, false, 0, new Request(0, new byte[0]), new byte[0], 0, 0);
    }

    /** The block status of a range's start, with at least one run per context. */
    List<List<Run>> status(long offset, long wanted) {
        long length = extended ? wanted : Math.min(wanted, 1L << 31);
        Request request = new Request(offset, new byte[0]);
        Map<Integer, List<Run>> runs =
                execute(BLOCK_STATUS, false, length, request, new byte[0], 0, 0).runs;
        if (!runs.keySet().containsAll(contexts)) {
            throw failed("the server's block status reply lacks a requested context");
        }
        return contexts.stream().map(runs::get).toList();
    }

    private byte[] header(short type, boolean fua, long cookie, long offset, long length) {
        ByteBuffer header =
                ByteBuffer.allocate(extended ? EXTENDED_REQUEST_BYTES : REQUEST_BYTES)
                        .putInt(extended ? EXTENDED_REQUEST : REQUEST)
                        .putShort(fua ? FUA : 0)
                        .putShort(type)
                        .putLong(cookie)
                        .putLong(offset);
        return (extended ? header.putLong(length) : header.putInt((int) length)).array();
    }

    private Request execute(
            short type,
            boolean fua,
            long length,
            Request request,
            byte[] data,
            int from,
            int count) {
        long cookie = cookies.incrementAndGet();
        inFlight.put(cookie, request);
        watch(request, timeout.toNanos());
        byte[] head = header(type, fua, cookie, request.offset, length);
        sending.lock();
        try {
            wire.sendAll(ByteBuffer.wrap(head), ByteBuffer.wrap(data, from, count));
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
        if (magic == SIMPLE_REPLY) {
            ByteBuffer reply = ByteBuffer.wrap(wire.receive(12));
            int error = reply.getInt();
            long cookie = reply.getLong();
            Request request = request(cookie);
            if (error != 0) {
                request.error = Optional.of(refused(error, ""));
            } else if (simple) {
                wire.receiveAll(ByteBuffer.wrap(request.data));
                request.covered.set(0, request.data.length);
            }
            inFlight.remove(cookie);
            request.end();
        } else if (magic == (extended ? EXTENDED_CHUNK : CHUNK)) {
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
            if ((flags & DONE) != 0) {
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
        if (type == OFFSET_DATA && length > 8) {
            int at = within(request, ByteBuffer.wrap(wire.receive(8)).getLong(), length - 8);
            wire.receiveAll(ByteBuffer.wrap(request.data, at, length - 8));
        } else if (type == OFFSET_HOLE && length == 12) {
            ByteBuffer hole = ByteBuffer.wrap(wire.receive(12));
            within(request, hole.getLong(), hole.getInt()); // the array is already zeroed
        } else if (length < 0 || length > MAX_PAYLOAD_BYTES) {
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
        if (type == (extended ? EXTENDED_STATUS : STATUS)) {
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
                wire.send(header(DISCONNECT, false, 0, 0, 0));
            }
        } catch (StorageException e) {
            abort(e); // the connection has already failed
        } finally {
            sending.unlock();
        }
        abort(new StorageException(ErrorCode.UNAVAILABLE, "the client was closed"));
    }
}
