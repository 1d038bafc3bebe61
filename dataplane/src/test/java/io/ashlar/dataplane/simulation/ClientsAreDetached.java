package io.ashlar.dataplane.simulation;

/** No client stays attached to an epoch that is over: it would wait for ever. */
final class ClientsAreDetached implements Checker {

    /** A handover keeps clients for 1.5 s at most. */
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
