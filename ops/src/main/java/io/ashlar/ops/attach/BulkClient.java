package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client for many requests at once, each asked by a thread that waits for its answer. When its
 * server is gone it attaches at the next, and asks again what was not answered. Thread-safe.
 * Failures are {@link StorageException}s.
 */
public final class BulkClient implements AutoCloseable {

    /** Of one context, how a range begins. */
    public record Run(long length, int flags) {}

    /** So many connections may break under one request. */
    private static final int ATTEMPTS = 5;

    private final BulkExport export;
    private final List<String> contexts;
    private final List<HostPort> servers;
    private volatile BulkConnection connection;
    private volatile boolean writeThrough;
    private Optional<StorageException> over = Optional.empty();

    private BulkClient(BulkExport export, List<String> contexts) {
        this.export = export;
        this.contexts = contexts;
        this.servers = new ArrayList<>(export.servers());
        this.connection = connect();
    }

    /**
     * Attaches at the first server that serves it.
     *
     * @param contexts metadata contexts, in the order in which {@link #status} answers
     * @throws StorageException with what each server says if none serves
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
                return BulkConnection.attach(server, export, contexts);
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

    /** The first thread that comes does it for all. */
    private synchronized void reconnect() {
        if (over.isEmpty() && connection.broken()) {
            servers.remove(connection.server());
            servers.addLast(connection.server());
            try {
                connection = connect();
            } catch (StorageException e) {
                over = Optional.of(e);
            }
        }
        if (over.isPresent()) {
            throw over.get();
        }
    }

    private <T> T ask(Function<BulkConnection, T> request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.apply(connection);
            } catch (StorageException e) {
                // An error that a server answers has another code.
                if (e.code() != ErrorCode.UNAVAILABLE || attempt == ATTEMPTS) {
                    throw e;
                }
                reconnect();
            }
        }
    }

    private void tell(Consumer<BulkConnection> request) {
        ask(at -> {
            request.accept(at);
            return at;
        });
    }

    /** The size of what is attached. */
    public long bytes() {
        return connection.bytes();
    }

    /**
     * Makes every write durable by itself (FUA), so that no flush is sent. Call it before the first
     * write. It is for a volume with an unreported loss: a flush would fail because of writes that
     * other clients lost, and would count as having told those clients (P5).
     */
    public void writeThrough() {
        writeThrough = true;
    }

    /** Reads at an offset in bytes. */
    public byte[] read(long offset, int length) {
        return ask(at -> at.read(offset, length));
    }

    /** Writes a part of an array. */
    public void write(long offset, byte[] data, int from, int count) {
        tell(at -> at.write(offset, data, from, count, writeThrough));
    }

    /** Zeros a range and gives its space back. */
    public void zero(long offset, long length) {
        tell(at -> at.zero(offset, length, writeThrough));
    }

    /**
     * Makes durable what was written. Never asked twice: a lost answer may have told of a loss
     * (P5).
     */
    public void flush() {
        if (!writeThrough) {
            reconnect();
            connection.flush();
        }
    }

    /** How a range, at most 2 GiB, begins in each context; at least one run each. */
    public List<List<Run>> status(long offset, int length) {
        return ask(at -> at.status(offset, length));
    }

    /** Ends the connection; what is under way fails. */
    @Override
    public synchronized void close() {
        over = Optional.of(new StorageException(ErrorCode.UNAVAILABLE, "the client was closed"));
        connection.close();
    }
}
