package io.ashlar.dataplane.simulation;

/**
 * Checks H12: a takeover always finds the changes that it needs to roll mirrors forward. The model
 * device keeps only the changes above the floor, and drops all others at once.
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
