package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An NBD client for bulk transfers, such as backups. Many threads may each have one blocking
 * request in flight. If the connection fails, the client connects to the next server and resends
 * unanswered requests. Thread-safe. Failures are {@link StorageException}s.
 */
public final class BulkClient implements AutoCloseable {

    /** A block status descriptor: a run of bytes with the same flags in one metadata context. */
    public record Run(long length, int flags) {}

    /** The maximum number of connections on which one request is tried. */
    private static final int ATTEMPTS = 5;

    /**
     * The most data in flight. It keeps a server busy, and more would only outlive the young
     * generation of its heap, and delay other volumes.
     */
    private static final int MAX_BYTES_IN_FLIGHT = 8 << 20;

    private final Semaphore window = new Semaphore(MAX_BYTES_IN_FLIGHT, true);
    private final BulkExport export;
    private final List<String> contexts;
    private final List<HostPort> servers;
    private volatile BulkConnection connection;
    private volatile boolean writeThrough;
    private Optional<StorageException> failure = Optional.empty();

    private BulkClient(BulkExport export, List<String> contexts) {
        this.export = export;
        this.contexts = contexts;
        this.servers = new ArrayList<>(export.servers());
        this.connection = connect();
    }

    /**
     * Connects to the first server that serves the export.
     *
     * @param contexts NBD metadata contexts, in the order in which {@link #status} returns them
     * @throws StorageException with each server's error if none serves it
     */
    public static BulkClient attach(BulkExport export, List<String> contexts) {
        return new BulkClient(export, contexts);
    }

    private BulkConnection connect() {
        BulkConnection found = firstThatServes();
        try {
            export.confirm().run();
            return found;
        } catch (StorageException e) {
            found.close();
            throw e;
        }
    }

    private BulkConnection firstThatServes() {
        List<String> failures = new ArrayList<>();
        ErrorCode code = ErrorCode.UNAVAILABLE;
        for (HostPort server : servers) {
            try {
                return BulkConnection.attach(
                        NbdConnector.of(export.tls()),
                        server,
                        export.name(),
                        contexts,
                        export.timeout());
            } catch (StorageException e) {
                code = e.code();
                failures.add(server + ": " + e.getMessage());
            }
        }
        throw new StorageException(
                code,
                "no server serves '%s' to this machine: %s"
                        .formatted(export.name(), String.join("; ", failures)));
    }

    /** Replaces a broken connection. The first thread to arrive does this for all threads. */
    private synchronized void reconnect() {
        if (failure.isEmpty() && connection.broken()) {
            servers.stream()
                    .filter(connection::isTo)
                    .findFirst()
                    .ifPresent(failed -> {
                        servers.remove(failed);
                        servers.addLast(failed);
                    });
            try {
                connection = connect();
            } catch (StorageException e) {
                failure = Optional.of(e);
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private <T> T call(Function<BulkConnection, T> request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.apply(connection);
            } catch (StorageException e) {
                // Only a connection failure is UNAVAILABLE; error replies have other codes.
                if (e.code() != ErrorCode.UNAVAILABLE || attempt == ATTEMPTS) {
                    throw e;
                }
                reconnect();
            }
        }
    }

    private <T> T transfer(int bytes, Function<BulkConnection, T> request) {
        int permits = Math.min(bytes, MAX_BYTES_IN_FLIGHT);
        window.acquireUninterruptibly(permits);
        try {
            return call(request);
        } finally {
            window.release(permits);
        }
    }

    private void run(Consumer<BulkConnection> request) {
        call(current -> {
            request.accept(current);
            return current;
        });
    }

    /** The size of the export in bytes. */
    public long bytes() {
        return connection.bytes();
    }

    /**
     * Makes the client send every write with FUA, so that no flush is needed. Call it before the
     * first write.
     *
     * <p>Use it if the volume has lost unflushed writes and its clients have not been told yet.
     * Such a loss is reported by failing the next flush (property P5 in protocol.md). A flush from
     * this client would therefore fail, and the clients whose writes were lost would never get the
     * error.
     */
    public void writeThrough() {
        writeThrough = true;
    }

    /** Reads at an offset in bytes. */
    public byte[] read(long offset, int length) {
        return transfer(length, current -> current.read(offset, length));
    }

    /** Writes a part of an array. */
    public void write(long offset, byte[] data, int from, int count) {
        transfer(
                count,
                current -> {
                    current.write(offset, data, from, count, writeThrough);
                    return current;
                });
    }

    /** Zeros a range and frees its space. */
    public void zero(long offset, long length) {
        run(current -> current.zero(offset, length, writeThrough));
    }

    /**
     * Makes all completed writes durable. A flush is never resent after a connection failure: its
     * reply may have reported lost writes, and a second flush would succeed and hide that (P5).
     */
    public void flush() {
        if (!writeThrough) {
            reconnect();
            connection.flush();
        }
    }

    /**
     * Like {@link #flush()}, but resends the flush after a connection failure.
     *
     * @param requireNoLoss runs after a flush that was resent, and must throw if writes were lost
     */
    public void flush(Runnable requireNoLoss) {
        try {
            flush();
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            run(BulkConnection::flush);
            requireNoLoss.run();
        }
    }

    /**
     * The block status of a range. Each context has at least one run; the runs may cover only the
     * start of the range.
     */
    public List<List<Run>> status(long offset, long length) {
        return call(current -> current.status(offset, length));
    }

    /** Closes the connection. Requests in flight fail. */
    @Override
    public synchronized void close() {
        failure = Optional.of(new StorageException(ErrorCode.UNAVAILABLE, "the client was closed"));
        connection.close();
    }
}
