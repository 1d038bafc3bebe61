package io.ashlar.ops.kubernetes.service;

import io.ashlar.grpc.CallFailure;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Allows one call at a time per volume or snapshot. A concurrent call fails with {@code ABORTED},
 * and its caller retries. Thread-safe.
 */
public final class OperationLocks {

    private final Set<String> busy = ConcurrentHashMap.newKeySet();

    public void run(String name, Runnable work) {
        run(
                name,
                () -> {
                    work.run();
                    return true;
                });
    }

    public <T> T run(String name, Supplier<T> work) {
        if (!busy.add(name)) {
            throw new CallFailure(
                    Status.ABORTED, "another call for '" + name + "' is in progress; try again");
        }
        try {
            return work.get();
        } finally {
            busy.remove(name);
        }
    }
}
