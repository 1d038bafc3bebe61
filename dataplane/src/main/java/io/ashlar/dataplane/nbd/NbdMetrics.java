package io.ashlar.dataplane.nbd;

import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.front.ClientMetrics;
import io.ashlar.dataplane.front.Operation;
import io.ashlar.dataplane.front.RequestMetrics;
import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.RequestHeader;

/** Counts NBD requests in the {@link RequestMetrics} with the prefix {@code nbd}. Thread-safe. */
final class NbdMetrics {

    private final RequestMetrics requests;
    private final RequestMetrics.Kind[] kinds = new RequestMetrics.Kind[Command.values().length];

    NbdMetrics(Metrics metrics) {
        requests = new RequestMetrics(metrics.registry(), "nbd");
        for (Command command : Command.values()) {
            if (command != Command.DISC) {
                kinds[command.number()] = requests.kind(command.label(), operation(command));
            }
        }
    }

    private static Operation operation(Command command) {
        return switch (command) {
            case READ -> Operation.READ;
            case WRITE -> Operation.WRITE;
            case FLUSH -> Operation.FLUSH;
            case TRIM, WRITE_ZEROES -> Operation.ZERO;
            case CACHE, BLOCK_STATUS, DISC -> Operation.OTHER;
        };
    }

    /** Records a successful request. */
    void done(RequestHeader request, long nanos, ClientMetrics volume) {
        requests.done(kinds[request.type()], request.length(), nanos, volume);
    }

    RequestMetrics requests() {
        return requests;
    }
}
