package io.ashlar.dataplane.coordinator;

/**
 * Renews the read leases that an extent's mirrors grant to the coordinator, and lets them expire
 * while the extent is idle (protocol.md, "Read leases of idle extents"). Correctness does not
 * depend on timely renewal, because every use of a read lease checks that it is still valid.
 */
final class ReadLeaseRenewal {
    private final ExtentState state;
    private final Writes writes;

    /** Whether renewal has stopped. */
    private boolean lapsed;

    ReadLeaseRenewal(ExtentState state, Writes writes) {
        this.state = state;
        this.writes = writes;
    }

    /** Renews every read lease that is due. */
    void renew() {
        lapsed = false;
        state.sessions().forEach(this::renew);
    }

    void renew(MirrorSession session) {
        if (session.ready() && session.askDue(state.now(), state.timing)) {
            state.ask(session, writes.committed());
        }
    }

    /** Stops renewing, so that the read leases expire. */
    void lapse() {
        lapsed = true;
        state.sessions().forEach(session -> session.lapse(state.now()));
    }

    /** Renews at once if renewal had stopped. */
    void resume() {
        if (lapsed) {
            renew();
        }
    }

    /** Whether renewal has stopped and no session waits for a reply or a retry. */
    boolean idle() {
        return lapsed && state.sessions().stream().allMatch(this::idle);
    }

    private boolean idle(MirrorSession session) {
        return state.required(session)
                ? session.ready() && !session.asked()
                : !session.linkUp() || !state.wanted(session);
    }
}
