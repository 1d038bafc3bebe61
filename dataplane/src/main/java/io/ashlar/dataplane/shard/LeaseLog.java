package io.ashlar.dataplane.shard;

import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.lease.LeaseWatcher;
import io.ashlar.dataplane.lease.ServedEpoch;
import io.ashlar.dataplane.lease.VolumeHost;
import io.ashlar.metadata.api.Command;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs when this server begins and ends coordinating a volume under a lease epoch, and passes the
 * coordinator's events on to a consumer.
 *
 * @param notes receives each event, with its volume's name
 */
record LeaseLog(BiConsumer<String, Note> notes) implements LeaseWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(VolumeHost.class);

    @Override
    public void began(ServedEpoch epoch) {
        happened(epoch, "taking over under epoch " + epoch.number());
    }

    @Override
    public void ended(ServedEpoch epoch, String why) {
        happened(epoch, "epoch " + epoch.number() + " ends: " + why);
    }

    @Override
    public void noted(ServedEpoch epoch, Note note) {
        notes.accept(epoch.name(), note);
    }

    @Override
    public void happened(ServedEpoch epoch, String what) {
        LOG.info("volume {}: {}", epoch.name(), what);
    }

    @Override
    public void gaveUp(ServedEpoch epoch, Command.GiveUpSnapshot snapshot) {
        LOG.warn("volume {}: a snapshot was aborted: {}", epoch.name(), snapshot.reason());
    }

    @Override
    public void broke(ServedEpoch epoch, Throwable cause) {
        LOG.error(
                "volume {}: broken invariant under epoch {}", epoch.name(), epoch.number(), cause);
    }
}
