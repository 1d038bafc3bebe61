package io.ashlar.dataplane.simulation;

/**
 * H12: a takeover finds the changes with which it rolls the others forward. A device keeps those
 * above the floor that it was told of, whatever its cleaner moves, and drops all others at once.
 */
final class TailsAreKept implements Checker {

    private static final String NAME = "tails are kept";

    @Override
    public void forgotten(ModelMirror mirror, long from) {
        throw new Violation(
                NAME,
                "mirror "
                        + mirror.id()
                        + " at "
                        + mirror.last()
                        + " is asked for changes from "
                        + from
                        + " and keeps those from "
                        + mirror.keptFrom());
    }
}
