package io.ashlar.ops.backup.store;

import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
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
 * @param storeOptions the options that open the store, for commands in messages
 * @param audit records the actions on the store
 */
record Environment(
        int packBytes,
        Supplier<ExecutorService> threads,
        InstantSource clock,
        LockOwner owner,
        Consumer<String> warnings,
        String storeOptions,
        Optional<StoreAudit> audit) {
    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

    /** The environment of this process. Warnings are logged. */
    static Environment system() {
        return new Environment(
                32 << 20,
                Executors::newVirtualThreadPerTaskExecutor,
                InstantSource.system(),
                LockOwner.thisProcess(),
                warning -> LOG.warn("{}", warning),
                "",
                Optional.empty());
    }

    Environment with(LockOwner other) {
        return new Environment(packBytes, threads, clock, other, warnings, storeOptions, audit);
    }

    Environment warningTo(Consumer<String> other) {
        return new Environment(packBytes, threads, clock, owner, other, storeOptions, audit);
    }

    /** Returns a copy whose printed commands have these options. */
    Environment withOptions(String options) {
        return new Environment(packBytes, threads, clock, owner, warnings, " " + options, audit);
    }

    Environment with(StoreAudit other) {
        return new Environment(
                packBytes, threads, clock, owner, warnings, storeOptions, Optional.of(other));
    }

    /** Records an action that is about to be done, or throws. */
    void record(String action, String subject, String detail) {
        audit.ifPresent(log -> log.record(action, subject, detail, warnings));
    }

    /** Returns the quoted command that releases a hold in this store. */
    String releaseCommand(UUID hold) {
        return "'ashlar backup release " + hold + storeOptions + "'";
    }
}
