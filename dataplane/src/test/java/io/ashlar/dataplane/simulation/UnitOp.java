package io.ashlar.dataplane.simulation;

/**
 * An operation on one unit.
 *
 * @param change true for a change, false for a read
 * @param stamp the stamp that was written or read
 * @param from the tick of the request
 * @param to the tick of the reply; {@link History#OPEN} without one
 * @param certain whether it has certainly taken effect by then
 */
record UnitOp(boolean change, long stamp, long from, long to, boolean certain) {

    /**
     * A change that a replaced coordinator received at {@code at}. Only an override can make it
     * visible.
     */
    static UnitOp stray(long stamp, long at) {
        return new UnitOp(true, stamp, at, at, false);
    }

    /** No two events of a history share a tick. */
    boolean isStray() {
        return from == to;
    }
}
