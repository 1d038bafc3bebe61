package io.ashlar.dataplane.coordinator;

import io.ashlar.dataplane.message.Timing;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Publications;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Supplier;

/**
 * Decides when the servers may stop telling a volume's clients that unflushed writes were lost, for
 * example in a power failure (protocol.md, guarantee P5).
 *
 * <p>A client that reconnects after the loss, perhaps to another server, cannot be distinguished
 * from a new client. So {@code forward.FailoverVolume} fails the first flush of every client, for
 * as long as the metadata marks the loss as unreported. This class has that mark cleared once a
 * client has flushed and the volume has been served for {@link Timing#LOSS_GRACE}. A client may
 * therefore see the error twice, or see it although it lost nothing.
 *
 * <p>That rule does not apply to a volume with several publications. Each client's server records
 * that its publication was told, however late that is.
 */
final class LossReport {

    private static final long RETRY = Duration.ofSeconds(5).toNanos();

    private final CoordinatorPort port;
    private final boolean byPublication;
    private boolean unreported;
    private boolean reported;
    private long servingSince;
    private long recordedAt;

    LossReport(CoordinatorPort port, Publications publications) {
        this.byPublication = publications.several();
        this.port = port;
    }

    /** Called when the volume starts serving. */
    void begin(Collection<ExtentRow> rows) {
        unreported = !byPublication && rows.stream().anyMatch(ExtentRow::lossUntold);
        servingSince = port.now();
        recordedAt = servingSince;
    }

    /** Called when a client's flush has completed. */
    void flushed() {
        reported = true;
    }

    /**
     * Once the loss counts as reported, proposes to record that in the metadata. It repeats the
     * proposal until the extents' rows show the change.
     */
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
                                row.id(), epoch, row.setVersion(), row.lossyActivations(), 0));
            }
        }
    }
}
