package io.ashlar.metadata.raft;

import java.io.IOException;

/**
 * Tells a client that its command would change nothing and was not logged. Ratis sends this class's
 * name to the client and instantiates it there, so it must never be renamed or moved.
 */
public final class Unchanged extends IOException {

    private static final long serialVersionUID = 1L;

    Unchanged() {
        this("the command changes nothing");
    }

    /** Called by Ratis through reflection. */
    public Unchanged(String message) {
        super(message);
    }
}
