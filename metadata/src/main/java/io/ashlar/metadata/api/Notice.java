package io.ashlar.metadata.api;

/**
 * Tells a server, in the answer to its heartbeat, which queries it should repeat. This is only a
 * hint and may be slightly stale; no decision depends on it.
 *
 * @param work whether {@link Query.ListNeglected} or {@link Query.ListReplanned} has volumes for
 *     the server
 * @param servers a value that changes whenever a row of the servers table changes
 * @param ended a value that changes whenever a mirror is removed, or a snapshot that the server may
 *     store
 */
public record Notice(boolean work, long servers, long ended) {

    /** Returns a copy with {@code work} set. */
    Notice withWork() {
        return new Notice(true, servers, ended);
    }
}
