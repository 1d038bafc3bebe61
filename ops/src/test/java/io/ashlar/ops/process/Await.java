package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Polls for a condition that depends on another process. */
final class Await {

    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(50);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private Await() {}

    /**
     * Polls until a value meets the condition, and returns that value. On timeout, fails the test
     * with the last value.
     */
    static <T> T until(String what, Duration limit, Supplier<T> look, Predicate<T> condition) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (true) {
            long began = System.nanoTime();
            T seen = look.get();
            if (condition.test(seen)) {
                return seen;
            }
            if (System.nanoTime() > deadline) {
                return fail("not within " + limit.toSeconds() + " s: " + what + "; seen: " + seen);
            }
            // A slow poll, such as a command, must leave CPU time for the other processes.
            LockSupport.parkNanos(
                    Math.clamp(
                            System.nanoTime() - began,
                            SHORTEST_PAUSE.toNanos(),
                            LONGEST_PAUSE.toNanos()));
        }
    }

    static void until(String what, Duration limit, BooleanSupplier condition) {
        until(what, limit, condition::getAsBoolean, Boolean::booleanValue);
    }

    /** Polls until there is a value, and returns it. */
    static <T> T present(String what, Duration limit, Supplier<Optional<T>> look) {
        return until(what, limit, look, Optional::isPresent).orElseThrow();
    }
}
