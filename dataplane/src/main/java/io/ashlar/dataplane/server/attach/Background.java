package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.volume.Reply;
import java.util.function.Supplier;

/** Runs requests to the metadata group, which block, off the event loops. */
final class Background {

    private Background() {}

    /** Calls {@code request} on a virtual thread, and replies there with its result or failure. */
    static <T> void call(Supplier<T> request, Reply<T> reply) {
        Thread.startVirtualThread(() -> {
            T result;
            try {
                result = request.get();
            } catch (StorageException e) {
                reply.failed(e.code(), String.valueOf(e.getMessage()));
                return;
            }
            reply.done(result);
        });
    }
}
