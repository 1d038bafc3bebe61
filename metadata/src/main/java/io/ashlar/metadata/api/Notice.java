package io.ashlar.metadata.api;

/**
 * What a server has to ask for, told with the answer to its heartbeat. It is a hint, and may be a
 * moment old: nothing is decided by it.
 *
 * @param work whether {@link Query.ListNeglected} or {@link Query.ListReplanned} has volumes for it
 * @param servers another number whenever the rows of servers have changed
 * @param ended another number whenever mirrors have ended, or snapshots that the server may hold
 */
public record Notice(boolean work, long servers, long ended) {

    /** The same for a server that is known to have work. */
    Notice withWork() {
        return new Notice(true, servers, ended);
    }
}
