package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.config.HostPort;
import io.ashlar.ops.nvmeclient.AnaState;
import io.ashlar.ops.nvmeclient.Controller;
import io.ashlar.ops.nvmeclient.HostOptions;
import io.ashlar.ops.nvmeclient.Initiator;
import io.ashlar.ops.nvmeclient.Status;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * An NVMe host that chooses paths and repeats commands as Linux's native multipath does. It does
 * not reconnect by itself. Thread-safe; each command blocks its caller.
 */
final class MultipathHost implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration IO_TIMEOUT = Duration.ofSeconds(30);

    /** How often Linux repeats a command after an error that is not a path error. */
    private static final int MAX_RETRIES = 5;

    private final Initiator initiator;
    private final String subsystem;
    private final List<Controller> paths = new CopyOnWriteArrayList<>();

    MultipathHost(HostOptions options, String subsystem) {
        this.initiator = new Initiator(options);
        this.subsystem = subsystem;
    }

    /** Adds a path. */
    Controller connect(HostPort address) {
        Controller path = initiator.connect(address, subsystem);
        paths.add(path);
        return path;
    }

    /** Returns the paths in the order in which they were added, including closed ones. */
    List<Controller> paths() {
        return List.copyOf(paths);
    }

    /** Executes a command on the best path, and returns the status that an application sees. */
    Status execute(Function<Controller, CompletableFuture<Status>> command) {
        return executeFrom(bestPath(), command);
    }

    /** Like {@link #execute}, but makes the first attempt on the given path. */
    Status executeFrom(Controller first, Function<Controller, CompletableFuture<Status>> command) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        int retries = 0;
        for (Controller path = first; ; path = bestPath()) {
            Status status =
                    command.apply(path)
                            .completeOnTimeout(
                                    Status.ABORTED_BY_HOST,
                                    IO_TIMEOUT.toMillis(),
                                    TimeUnit.MILLISECONDS)
                            .join();
            if (status.equals(Status.ABORTED_BY_HOST)) {
                // Before the repeat, so that the path answers no challenge afterwards.
                path.close();
            }
            if (status.succeeded()
                    || status.doNotRetry()
                    || (!status.isPathError() && ++retries > MAX_RETRIES)) {
                return status;
            }
            if (System.nanoTime() - deadline > 0) {
                return fail("a command still ends with " + status + " after " + LIMIT);
            }
        }
    }

    /** Writes without FUA. The write must succeed. */
    void write(long offset, byte[] data) {
        assertEquals(Status.SUCCESS, execute(path -> path.write(offset, data, false)));
    }

    /** Reads a range. The read must succeed. */
    byte[] read(long offset, int length) {
        byte[] data = new byte[length];
        assertEquals(Status.SUCCESS, execute(path -> path.read(offset, data)));
        return data;
    }

    private Controller bestPath() {
        return Await.present("a usable path", LIMIT, this::usablePath);
    }

    private Optional<Controller> usablePath() {
        return paths.stream()
                .filter(Controller::live)
                .min(Comparator.comparing(Controller::anaState))
                .filter(path -> path.anaState().compareTo(AnaState.NON_OPTIMIZED) <= 0);
    }

    @Override
    public void close() {
        initiator.close();
    }
}
