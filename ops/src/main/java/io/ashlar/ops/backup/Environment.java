package io.ashlar.ops.backup;

import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What backup commands need besides the store itself. Tests replace parts of it.
 *
 * @param packBytes the size at which a pack is sent
 * @param threads makes an executor for each group of concurrent requests
 * @param owner is named in the locks
 * @param warnings receives what the operator should know although the command continues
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
