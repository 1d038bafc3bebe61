package io.ashlar.ops.kubernetes.service;

import io.ashlar.grpc.CallFailure;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Allows one call at a time per volume or snapshot. A concurrent call fails with {@code ABORTED},
 * and its caller retries. Thread-safe.
 */
public final class OperationLocks {

    private final Set<String> busy = ConcurrentHashMap.newKeySet();

    /** A lock that is held until it is closed. */
    public interface Held extends AutoCloseable {
        @Override
        void close();
    }

    public Held lock(String name) {
        if (!busy.add(name)) {
            throw new CallFailure(
                    Status.ABORTED, "another call for '" + name + "' is in progress; try again");
        }
        return () -> busy.remove(name);
    }
}
