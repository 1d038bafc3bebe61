package io.ashlar.dataplane.server;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.metadata.api.Command.OfferedDevice;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes in devices whose disks are mounted late. The cluster is asked first: what lies on a disk
 * that belongs to another server would else be given up here, for the tables place it there.
 */
final class LateDevices {

    private static final Logger LOG = LoggerFactory.getLogger(LateDevices.class);

    private final OpenDevices devices;
    private final Consumer<List<OfferedDevice>> offer;
    private final Consumer<LogStore> take;
    private final List<LogStore> waiting = new ArrayList<>();

    /**
     * Of a server.
     *
     * @param offer tells the cluster which devices the server has; throws if it refuses them
     * @param take from now on the device is used
     */
    LateDevices(OpenDevices devices, Consumer<List<OfferedDevice>> offer, Consumer<LogStore> take) {
        this.devices = devices;
        this.offer = offer;
        this.take = take;
    }

    /**
     * Takes in devices that are open, but cannot be used before the metadata group has answered.
     * What fails now is tried again by {@link #look}.
     */
    void admit(List<LogStore> open) {
        waiting.addAll(open);
        try {
            if (!open.isEmpty()) {
                look();
            }
        } catch (StorageException e) {
            LOG.warn("{}", e.getMessage());
        }
    }

    /** Whether any is yet to come; on the thread that looks. */
    boolean awaitsAny() {
        return !waiting.isEmpty() || devices.lacksAny();
    }

    /** Looks for them; to be called again and again, by one thread. */
    void look() {
        long now = System.nanoTime();
        waiting.addAll(devices.openLate(now));
        for (LogStore store : List.copyOf(waiting)) {
            List<LogStore> others = new ArrayList<>(waiting);
            others.remove(store);
            try {
                offer.accept(devices.offeredBut(others));
                take.accept(store);
                waiting.remove(store);
            } catch (StorageException e) {
                if (e.code() == ErrorCode.UNAVAILABLE) {
                    throw e; // nobody has refused it
                }
                LOG.error("going on without a device: {}", e.getMessage());
                waiting.remove(store);
                devices.refused(store, now);
            }
        }
    }
}
