package io.ashlar.dataplane.simulation;

/** No client stays attached to an epoch that is over: it would wait for ever. */
final class ClientsAreLetGo implements Watch {

    /** A handover keeps clients for 1.5 s at most. */
    private static final long BOUND = Nanos.seconds(2);

    @Override
    public void resigned(Tenure tenure) {
        tenure.life().after(BOUND, () -> check(tenure));
    }

    private static void check(Tenure tenure) {
        if (!tenure.attachments().isEmpty()) {
            throw new Violation("clients are let go", tenure + " is over, and still has clients");
        }
    }
}
