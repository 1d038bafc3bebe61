package io.ashlar.dataplane.coordinator;

import io.ashlar.dataplane.message.Timing;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Supplier;

/**
 * When everybody knows that unflushed writes are gone (P5). A client whose connection broke with
 * the power comes back on a new one, perhaps by way of another coordinator, and nobody can tell it
 * from a new client. So as long as a loss counts as untold in the extents' rows, the first flush of
 * everyone who comes fails at the server that it came to ({@code forward.FailoverVolume}). It
 * counts as told when a flush was done, whose client has heard of it, and all have had {@link
 * Timing#LOSS_GRACE} to come back. A client may hear of one loss twice, and one that lost nothing
 * may hear of it; none is left in ignorance.
 */
final class LossReport {

    private static final long RETRY = Duration.ofSeconds(5).toNanos();

    private final CoordinatorPort port;
    private boolean unreported;
    private boolean reported;
    private long servingSince;
    private long recordedAt;

    LossReport(CoordinatorPort port) {
        this.port = port;
    }

    /** The volume is served from now on. */
    void begin(Collection<ExtentRow> rows) {
        unreported = rows.stream().anyMatch(ExtentRow::lossUntold);
        servingSince = port.now();
        recordedAt = servingSince;
    }

    /** A client's flush is done. */
    void flushed() {
        reported = true;
    }

    /** Has it recorded, once it is due, until the rows say so. */
    void tick(Supplier<Collection<ExtentRow>> current, long epoch) {
        long now = port.now();
        if (!unreported
                || !reported
                || now - servingSince < Timing.LOSS_GRACE
                || now - recordedAt < RETRY) {
            return;
        }
        recordedAt = now;
        Collection<ExtentRow> rows = current.get();
        unreported = rows.stream().anyMatch(ExtentRow::lossUntold);
        for (ExtentRow row : rows) {
            if (row.lossUntold()) {
                port.propose(
                        new Command.RecordLossTold(
                                row.id(), epoch, row.setVersion(), row.lossyActivations()));
            }
        }
    }
}
