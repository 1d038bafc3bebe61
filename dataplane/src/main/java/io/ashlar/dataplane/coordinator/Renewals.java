package io.ashlar.dataplane.coordinator;

/**
 * Renews the promises of an extent's mirrors while they are needed (protocol.md, "Idle extents").
 * No guarantee rests on it: whoever relies on a promise checks that it holds.
 */
final class Renewals {
    private final ExtentState state;
    private final Writes writes;

    /** Whether promises are left to run out. */
    private boolean lapsed;

    Renewals(ExtentState state, Writes writes) {
        this.state = state;
        this.writes = writes;
    }

    /** Asks every mirror whose turn it is. */
    void renew() {
        lapsed = false;
        state.peers().forEach(this::renew);
    }

    void renew(Peer peer) {
        if (peer.ready() && peer.askDue(state.now(), state.timing)) {
            state.ask(peer, writes.committed());
        }
    }

    /** Nobody needs promises now. */
    void lapse() {
        lapsed = true;
        state.peers().forEach(peer -> peer.lapse(state.now()));
    }

    /** Asks at once if promises were left to run out. */
    void resume() {
        if (lapsed) {
            renew();
        }
    }

    /** Whether no session waits for a time: for an answer, or for another try. */
    boolean atRest() {
        return lapsed && state.peers().stream().allMatch(this::atRest);
    }

    private boolean atRest(Peer peer) {
        return state.required(peer)
                ? peer.ready() && !peer.asked()
                : !peer.linkUp() || !state.wanted(peer);
    }
}
