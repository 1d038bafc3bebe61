package io.ashlar.dataplane.coordinator;

/**
 * Renews the promises of an extent's mirrors while they are needed (protocol.md, "Idle extents").
 * No guarantee rests on it: whoever relies on a promise checks that it holds.
 */
final class ReadLeaseRenewal {
    private final ExtentState state;
    private final Writes writes;

    /** Whether promises are left to run out. */
    private boolean lapsed;

    ReadLeaseRenewal(ExtentState state, Writes writes) {
        this.state = state;
        this.writes = writes;
    }

    /** Asks every mirror whose turn it is. */
    void renew() {
        lapsed = false;
        state.sessions().forEach(this::renew);
    }

    void renew(MirrorSession session) {
        if (session.ready() && session.askDue(state.now(), state.timing)) {
            state.ask(session, writes.committed());
        }
    }

    /** Nobody needs promises now. */
    void lapse() {
        lapsed = true;
        state.sessions().forEach(session -> session.lapse(state.now()));
    }

    /** Asks at once if promises were left to run out. */
    void resume() {
        if (lapsed) {
            renew();
        }
    }

    /** Whether no session waits for a time: for an answer, or for another try. */
    boolean idle() {
        return lapsed && state.sessions().stream().allMatch(this::idle);
    }

    private boolean idle(MirrorSession session) {
        return state.required(session)
                ? session.ready() && !session.asked()
                : !session.linkUp() || !state.wanted(session);
    }
}
