package io.ashlar.dataplane.simulation;

/** Checks that no client stays attached to an ended epoch, where it would wait for ever. */
final class ClientsAreDetached implements Checker {

    /** A handover holds clients for at most 1.5 s. */
    private static final long BOUND = Nanos.seconds(2);

    @Override
    public void resigned(CoordinatorEpoch coordinatorEpoch) {
        coordinatorEpoch.process().after(BOUND, () -> check(coordinatorEpoch));
    }

    private static void check(CoordinatorEpoch coordinatorEpoch) {
        if (!coordinatorEpoch.attachments().isEmpty()) {
            throw new Violation(
                    "clients are detached", coordinatorEpoch + " is over, and still has clients");
        }
    }
}
