package io.ashlar.dataplane.server.device;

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
 * Brings a device into service later if the server cannot use it at start-up, because its disk is
 * not mounted yet or was restored from an older image.
 *
 * <p>Each device is registered with the metadata group before it is used, so that a disk that
 * belongs to another server is refused. If this server used such a disk, it would delete the
 * mirrors on it, because the metadata does not assign those mirrors to this server. Runs on one
 * thread at a time.
 */
public final class LateDevices {

    private static final Logger LOG = LoggerFactory.getLogger(LateDevices.class);

    private final OpenDevices devices;
    private final Consumer<List<OfferedDevice>> offer;
    private final Consumer<LogStore> take;
    private final Consumer<LogStore> dropped;
    private final List<LogStore> unregistered = new ArrayList<>();
    private final List<LogStore> registered = new ArrayList<>();

    /** Whether the mapping tables still list a closed device as online. */
    private boolean withdrawalDue;

    /**
     * Creates an instance with no pending devices.
     *
     * @param offer the callback that registers the given devices and marks the server's other
     *     devices as failed; it throws if the metadata group refuses
     * @param take the callback that starts using a registered device; it throws if the device
     *     cannot be used
     * @param dropped the callback for a device that was refused and closed again
     */
    public LateDevices(
            OpenDevices devices,
            Consumer<List<OfferedDevice>> offer,
            Consumer<LogStore> take,
            Consumer<LogStore> dropped) {
        this.devices = devices;
        this.offer = offer;
        this.take = take;
        this.dropped = dropped;
    }

    /** Admits devices that are open and registered. {@link #poll} retries any that fail. */
    void admit(List<LogStore> open) {
        registered.addAll(open);
        try {
            takeRegistered();
        } catch (StorageException e) {
            LOG.warn("{}", e.getMessage());
        }
    }

    /** Returns whether {@link #poll} has work. */
    public boolean awaitsAny() {
        return !unregistered.isEmpty()
                || !registered.isEmpty()
                || withdrawalDue
                || devices.lacksAny();
    }

    /**
     * Opens, registers and admits the devices that have become available. Call periodically.
     *
     * @throws StorageException {@code UNAVAILABLE} if the metadata group does not answer
     */
    public void poll() {
        unregistered.addAll(devices.openLate(System.nanoTime()));
        while (!unregistered.isEmpty()) {
            LogStore store = unregistered.getFirst();
            // Register one at a time, so that a refusal identifies the device.
            List<LogStore> others = unregistered.subList(1, unregistered.size());
            if (attempt(store, () -> offer.accept(devices.offeredBut(others)))) {
                registered.add(store);
            }
            unregistered.removeFirst();
        }
        takeRegistered();
    }

    private void takeRegistered() {
        while (!registered.isEmpty()) {
            LogStore store = registered.getFirst();
            if (!attempt(store, () -> take.accept(store))) {
                withdrawalDue = true;
            }
            registered.removeFirst();
        }
        if (withdrawalDue) {
            offer.accept(devices.offered());
            withdrawalDue = false;
        }
    }

    /** Closes the device if the step fails for any reason but an unavailable metadata group. */
    private boolean attempt(LogStore store, Runnable step) {
        try {
            step.run();
            return true;
        } catch (StorageException e) {
            if (e.code() == ErrorCode.UNAVAILABLE) {
                throw e;
            }
            LOG.error("continuing without a device: {}", e.getMessage());
            devices.refused(store, System.nanoTime());
            dropped.accept(store);
            return false;
        }
    }
}
