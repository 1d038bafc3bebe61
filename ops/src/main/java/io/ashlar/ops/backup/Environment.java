package io.ashlar.ops.backup;

import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings and system services that backup commands use. Tests replace some of them.
 *
 * @param packBytes the size at which a pack (an object that collects backup data) is full and is
 *     uploaded
 * @param threads creates an executor for each group of concurrent requests
 * @param owner the identity that this process records in its locks
 * @param warnings receives messages about problems that do not stop the command
 */
record Environment(
        int packBytes,
        Supplier<ExecutorService> threads,
        InstantSource clock,
        LockOwner owner,
        Consumer<String> warnings) {
    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

    /** The environment of this process. Warnings are logged. */
    static Environment system() {
        return new Environment(
                32 << 20,
                Executors::newVirtualThreadPerTaskExecutor,
                InstantSource.system(),
                LockOwner.thisProcess(),
                warning -> LOG.warn("{}", warning));
    }

    Environment with(LockOwner other) {
        return new Environment(packBytes, threads, clock, other, warnings);
    }

    Environment warningTo(Consumer<String> other) {
        return new Environment(packBytes, threads, clock, owner, other);
    }
}
