package io.ashlar.dataplane.mirror;

import io.ashlar.dataplane.store.MirrorLabel;

/**
 * A coordinator's request to open a session ({@code Fence}) that the mirror has not admitted yet.
 * If several such requests arrive, the mirror keeps only the newest.
 */
record PendingFence(long epoch, long conn, long link, MirrorLabel label) {

    /** The session that this fence opens. */
    Session session() {
        return new Session(epoch, conn, link);
    }
}
