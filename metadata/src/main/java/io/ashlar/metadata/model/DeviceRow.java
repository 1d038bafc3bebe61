package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.value.Copy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A row of the devices table.
 *
 * @param id the key
 * @param server the server that has the device
 * @param path the device's directory on that server, for display
 * @param capacityBytes its total capacity
 * @param state whether it is online or failed
 * @param generation the generation with which its server last registered it
 * @param deviceClass its class; empty if it has none yet
 * @param draining whether its mirrors are being moved to other devices; it then gets no new ones
 * @param configuredClass the class that its server's configuration last named. It is stored so that
 *     a restart does not undo an operator's later change
 * @param slow whether it is much slower than the other devices of its class; reads then avoid it
 */
public record DeviceRow(
        DeviceId id,
        ServerId server,
        String path,
        long capacityBytes,
        DeviceState state,
        DeviceGeneration generation,
        Optional<DeviceClass> deviceClass,
        boolean draining,
        Optional<DeviceClass> configuredClass,
        boolean slow) {

    /** The maximum ratio of a device's allocated space to its capacity. */
    public static final int OVERCOMMIT = 10;

    /** Creates a row of a device that has no class and is not draining. */
    public DeviceRow(
            DeviceId id,
            ServerId server,
            String path,
            long capacityBytes,
            DeviceState state,
            DeviceGeneration generation) {
        this(
                id,
                server,
                path,
                capacityBytes,
                state,
                generation,
                Optional.empty(),
                false,
                Optional.empty(),
                false);
    }

    /** Whether the device has not failed. */
    public boolean online() {
        return state == DeviceState.ONLINE;
    }

    /** Returns a copy with this state. */
    public DeviceRow withState(DeviceState next) {
        return copy().with(DeviceRow::state, next).build();
    }

    /** Returns a copy with this class. */
    public DeviceRow withDeviceClass(Optional<DeviceClass> next) {
        return copy().with(DeviceRow::deviceClass, next).build();
    }

    /** Returns the row after a class is assigned from this source, which may change nothing. */
    public DeviceRow assigned(DeviceClass name, DeviceClass.Source source) {
        Optional<DeviceClass> next = Optional.of(name);
        return switch (source) {
            case OPERATOR -> withDeviceClass(next);
            case CONFIGURATION ->
                    next.equals(configuredClass)
                            ? this
                            : copy().with(DeviceRow::deviceClass, next)
                                    .with(DeviceRow::configuredClass, next)
                                    .build();
            case DETECTION -> deviceClass.isPresent() ? this : withDeviceClass(next);
        };
    }

    /** Returns a copy with this draining flag. */
    public DeviceRow withDraining(boolean next) {
        return copy().with(DeviceRow::draining, next).build();
    }

    /**
     * Returns a copy with the settings of the device's stored row. A registration changes neither
     * the flags nor the class.
     */
    public DeviceRow withSettingsOf(DeviceRow stored) {
        return copy().with(DeviceRow::deviceClass, stored.deviceClass)
                .with(DeviceRow::draining, stored.draining)
                .with(DeviceRow::configuredClass, stored.configuredClass)
                .with(DeviceRow::slow, stored.slow)
                .build();
    }

    /** Returns a copy with this slow flag. */
    public DeviceRow withSlow(boolean next) {
        return copy().with(DeviceRow::slow, next).build();
    }

    /** Returns the ids of the slow devices among these. */
    public static Set<DeviceId> slowIds(List<DeviceRow> devices) {
        return devices.stream()
                .filter(DeviceRow::slow)
                .map(DeviceRow::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    private Copy<DeviceRow> copy() {
        return Copy.of(DeviceRow.class, this);
    }
}
