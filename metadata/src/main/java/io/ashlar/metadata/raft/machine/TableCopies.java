package io.ashlar.metadata.raft.machine;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.TableCopy;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.store.LiveTables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;

/**
 * Serves consistent copies of the tables, which clients fetch in parts. Each copy has a thread that
 * reads the tables at one log index, and pauses after each part until the client requests the next.
 * A copy therefore holds only one part in memory, and does not block changes to the tables.
 * Thread-safe.
 */
final class TableCopies implements AutoCloseable {

    /**
     * The maximum number of rows in a reply. A row has a few hundred bytes, except for volumes with
     * thousands of extents.
     */
    private static final int ROWS = 1000;

    /** A copy is abandoned if the client requests no part for this long. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final LiveTables tables;
    private final Map<UUID, Copy> open = new ConcurrentHashMap<>();

    TableCopies(LiveTables tables) {
        this.tables = tables;
    }

    /** Returns a future for the requested part. */
    CompletableFuture<Answer> part(Query.CopyTables query) {
        Optional<Copy> copy =
                Optional.ofNullable(
                        query.part() == 0
                                ? open.computeIfAbsent(query.copy(), Copy::new)
                                : open.get(query.copy()));
        return copy.map(known -> known.part(query.part()))
                .orElseGet(() -> CompletableFuture.completedFuture(expired()));
    }

    private static Answer expired() {
        return new Answer.Rejected(
                ErrorCode.CONFLICT,
                "this copy of the tables has expired, or another metadata peer "
                        + "started it: begin again");
    }

    /**
     * Ends all copies. Call this before the tables are replaced or closed, because those operations
     * wait for all readers.
     */
    @Override
    public void close() {
        open.values().forEach(Copy::end);
    }

    private final class Copy {
        private final UUID id;
        private final SynchronousQueue<Answer> parts = new SynchronousQueue<>();
        private final Thread reader;
        private int newest = -1;
        private CompletableFuture<Answer> answer = CompletableFuture.completedFuture(expired());

        Copy(UUID id) {
            this.id = id;
            this.reader = Thread.ofPlatform().daemon().name("table-copy").start(this::read);
        }

        /** Returns the next part, or the previous one again for a client that timed out. */
        synchronized CompletableFuture<Answer> part(int wanted) {
            if (wanted == newest + 1) {
                newest = wanted;
                answer = new CompletableFuture<>();
                CompletableFuture<Answer> next = answer;
                Thread.ofVirtual().start(() -> next.complete(taken()));
            }
            return wanted == newest ? answer : CompletableFuture.completedFuture(expired());
        }

        private Answer taken() {
            try {
                Optional<Answer> part =
                        Optional.ofNullable(parts.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
                return part.orElseGet(TableCopies::expired);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return expired();
            }
        }

        private void read() {
            try {
                Part last =
                        tables.read(view -> {
                            Part part = new Part();
                            TableCopy.read(view, part::add);
                            return part;
                        });
                last.publish(true);
                // The client may request the last part again.
                TimeUnit.MILLISECONDS.sleep(TIMEOUT.toMillis());
            } catch (InterruptedException | Abandoned e) {
                // The client has gone, or the tables are being closed.
            } finally {
                open.remove(id);
            }
        }

        void end() {
            reader.interrupt();
        }

        /** The rows of one reply. */
        private final class Part {
            private List<TableRow> rows = new ArrayList<>();

            void add(TableRow row) {
                if (rows.size() == ROWS) {
                    publish(false);
                    rows = new ArrayList<>();
                }
                rows.add(row);
            }

            void publish(boolean last) {
                try {
                    if (!parts.offer(
                            new Answer.TablePart(rows, last),
                            TIMEOUT.toMillis(),
                            TimeUnit.MILLISECONDS)) {
                        throw new Abandoned();
                    }
                } catch (InterruptedException e) {
                    throw new Abandoned(e);
                }
            }
        }
    }

    /** Aborts a read of the tables. */
    private static final class Abandoned extends RuntimeException {
        private static final long serialVersionUID = 1;

        Abandoned() {}

        Abandoned(InterruptedException cause) {
            super(cause);
        }
    }
}
