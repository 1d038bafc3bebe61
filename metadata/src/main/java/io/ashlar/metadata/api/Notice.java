package io.ashlar.metadata.api;

/**
 * Tells a server, in the answer to its heartbeat, which queries it should repeat because their
 * results have changed. This is only a hint that saves polling. It may be slightly stale, and
 * correctness does not depend on it.
 *
 * @param work whether {@link Query.ListNeglected} or {@link Query.ListReplanned} would return
 *     volumes that the server must take over, or whose rows it must reread, or the server must keep
 *     space for a rewrite, or whether {@link Query.ListOverrideCandidates} would return reachable
 *     mirrors
 * @param servers a value that changes whenever a row of the servers table, a master key or the key
 *     of an NVMe host changes, or a device becomes slow or recovers
 * @param ended a value that changes whenever any mirror is removed, and whenever a snapshot that
 *     the server may store is removed
 */
public record Notice(boolean work, long servers, long ended) {

    /** Returns a copy with {@code work} set. */
    Notice withWork() {
        return new Notice(true, servers, ended);
    }
}
