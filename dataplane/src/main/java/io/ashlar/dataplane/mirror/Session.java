package io.ashlar.dataplane.mirror;

/**
 * A session between a coordinator and this mirror.
 *
 * @param epoch the coordinator's epoch
 * @param conn the session number, which increases within the epoch
 * @param link the id of the link on which the session's messages arrive
 */
record Session(long epoch, long conn, long link) {

    /** The value before the first session. */
    static final Session NONE = new Session(0, 0, 0);

    boolean is(long otherEpoch, long otherConn, long otherLink) {
        return epoch == otherEpoch && conn == otherConn && link == otherLink;
    }

    /**
     * Returns this session as ended. It matches no link any more, but keeps its numbers so that an
     * older fence that arrives late is still ignored (H16).
     */
    Session ended() {
        return new Session(epoch, conn, NONE.link);
    }

    boolean exists() {
        return epoch > 0;
    }
}
