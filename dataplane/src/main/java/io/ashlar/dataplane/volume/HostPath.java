package io.ashlar.dataplane.volume;

/**
 * One of the paths through which a multipath host reaches a volume. A front end implements it, and
 * passes it to {@link AttachedVolume#arrive(HostPath, Reply)}. All calls run on the volume's loop.
 */
public interface HostPath {

    /** How well a path reaches the volume. */
    enum State {
        /** The host should use this path. */
        OPTIMIZED,
        /** The path works, but the host should prefer another one. */
        NON_OPTIMIZED,
        /** The path has no route to the volume's coordinator. Its requests wait for one. */
        NO_ROUTE
    }

    /** Returns the identity of the host. */
    HostIdentity host();

    /**
     * Returns whether the host cannot have sent any I/O on this path yet. Only such a path may get
     * the claim without a challenge. It is false for a connection that attaches a second time,
     * because the host may have abandoned that connection with writes in flight.
     */
    boolean isNew();

    /**
     * Returns the path's record of lost writes. It belongs to the connection, so that a report that
     * is due is kept when the connection attaches again.
     */
    PathLosses losses();

    /**
     * Asks the host to prove that it has not abandoned this path. {@code answered} runs only for an
     * answer that the host sent after this call. If the host does not answer, the front end must
     * detach. A further call replaces the callback of an unanswered one.
     */
    void challenge(Runnable answered);

    /** Reports the path's state. It is also called when the volume's size may have changed. */
    void changed(State state);
}
