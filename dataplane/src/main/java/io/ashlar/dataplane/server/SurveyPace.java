package io.ashlar.dataplane.server;

import io.ashlar.dataplane.nbd.ClientTotals;
import java.util.Map;
import java.util.Optional;

/**
 * At which of its looks a server asks its loops and devices how they are. That wakes each of them,
 * so an idle server mostly does not. Pure; one thread.
 */
final class SurveyPace {
    /** What no sign shows is found at one look in so many. */
    static final int LOOKS_AT_REST = 5;

    /**
     * What changes with work, and is read without waking anybody.
     *
     * @param events of all loops
     * @param roomBytes of all devices
     */
    record Signs(long events, long roomBytes, Map<String, ClientTotals> clients) {}

    private Optional<Signs> last = Optional.empty();
    private int skipped;

    /**
     * A look; returns whether it is to ask.
     *
     * @param busy whether the last survey found work
     */
    boolean asks(Signs signs, boolean busy) {
        boolean asks = busy || !last.equals(Optional.of(signs)) || skipped == LOOKS_AT_REST - 1;
        last = Optional.of(signs);
        skipped = asks ? 0 : skipped + 1;
        return asks;
    }
}
