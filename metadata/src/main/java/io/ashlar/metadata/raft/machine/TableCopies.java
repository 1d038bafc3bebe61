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
 * Copies of the tables that clients fetch part by part. Each is one read at one point of the log,
 * on a thread of its own that waits until the next part is asked for: so a copy costs no memory,
 * and the group goes on meanwhile. Thread-safe.
 */
final class TableCopies implements AutoCloseable {

    /** Bounds an answer: a row has a few hundred bytes, but for volumes of thousands of extents. */
    private static final int ROWS = 1000;

    /** A client that asks for nothing more has gone. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final LiveTables tables;
    private final Map<UUID, Copy> open = new ConcurrentHashMap<>();

    TableCopies(LiveTables tables) {
        this.tables = tables;
    }

    /** A part, as soon as it is read. */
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

    /** Before the tables are replaced or closed, which waits for all who read them. */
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

        /** Who hears no answer in time asks for the same part again. */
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
                // The last part may be asked for again.
                TimeUnit.MILLISECONDS.sleep(TIMEOUT.toMillis());
            } catch (InterruptedException | Abandoned e) {
                // Nobody wants the rest, or nobody may have it.
            } finally {
                open.remove(id);
            }
        }

        void end() {
            reader.interrupt();
        }

        /** Rows that are to go out together. */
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

    /** Ends a read in its midst. */
    private static final class Abandoned extends RuntimeException {
        private static final long serialVersionUID = 1;

        Abandoned() {}

        Abandoned(InterruptedException cause) {
            super(cause);
        }
    }
}
