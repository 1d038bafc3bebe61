package io.ashlar.dataplane.server;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;

/**
 * Partitions clients from the metadata group. Calls block during the outage, and fail when it ends.
 * Thread-safe.
 */
final class MetadataSilence {

    private boolean silent;

    synchronized void set(boolean now) {
        silent = now;
        notifyAll();
    }

    private synchronized void await() {
        if (!silent) {
            return;
        }
        try {
            while (silent) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new StorageException(ErrorCode.UNAVAILABLE, "no leader answered in time");
    }

    MetadataClient around(MetadataClient client) {
        return ScriptedClient.around(client).before(Object.class, _ -> await());
    }
}
