package io.ashlar.dataplane.server.probe;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads from Linux how long the event loops were ready to run, but had no processor. A timer does
 * not show that, because the scheduler prefers a thread that mostly sleeps. Used by one thread.
 */
final class RunQueueWait {

    private static final String LOOP_THREAD_PREFIX = "loop-";

    private record Counters(long waitNanos, long slices) {}

    private final Path threads;

    /** The last counters of each thread; empty if it is no event loop. */
    private Map<Path, Optional<Counters>> known = Map.of();

    /** Reads a directory with the layout of {@code /proc/self/task}. */
    RunQueueWait(Path threads) {
        this.threads = threads;
    }

    /** Returns the mean wait for a time slice since the last call; 0 if it is unknown. */
    long takeMeanNanos() {
        Map<Path, Optional<Counters>> next = new HashMap<>();
        long waitNanos = 0;
        long slices = 0;
        try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
            for (Path thread : all) {
                Optional<Counters> before = known.getOrDefault(thread, Optional.empty());
                Optional<Counters> now =
                        known.containsKey(thread) && before.isEmpty() ? before : read(thread);
                next.put(thread, now);
                if (before.isPresent() && now.isPresent()) {
                    waitNanos += now.get().waitNanos - before.get().waitNanos;
                    slices += now.get().slices - before.get().slices;
                }
            }
        } catch (IOException | DirectoryIteratorException _) {
            return 0;
        }
        known = next;
        return slices > 0 ? waitNanos / slices : 0;
    }

    private static Optional<Counters> read(Path thread) {
        try {
            if (!Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1)
                    .startsWith(LOOP_THREAD_PREFIX)) {
                return Optional.empty();
            }
            String[] fields = Files.readString(thread.resolve("schedstat")).strip().split(" ", -1);
            return fields.length < 3
                    ? Optional.empty()
                    : Optional.of(
                            new Counters(Long.parseLong(fields[1]), Long.parseLong(fields[2])));
        } catch (IOException | NumberFormatException _) {
            return Optional.empty(); // the thread has ended, or the kernel keeps no statistics
        }
    }
}
