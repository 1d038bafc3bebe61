package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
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

    /** Returns a copy with this state. */
    public DeviceRow withState(DeviceState next) {
        return copy(row -> row.state = next);
    }

    /** Returns a copy with this class. */
    public DeviceRow withDeviceClass(Optional<DeviceClass> next) {
        return copy(row -> row.deviceClass = next);
    }

    /** Returns the row after a class is assigned from this source, which may change nothing. */
    public DeviceRow assigned(DeviceClass name, DeviceClass.Source source) {
        Optional<DeviceClass> next = Optional.of(name);
        return switch (source) {
            case OPERATOR -> withDeviceClass(next);
            case CONFIGURATION ->
                    next.equals(configuredClass)
                            ? this
                            : copy(row -> {
                                row.deviceClass = next;
                                row.configuredClass = next;
                            });
            case DETECTION -> deviceClass.isPresent() ? this : withDeviceClass(next);
        };
    }

    /** Returns a copy with this draining flag. */
    public DeviceRow withDraining(boolean next) {
        return copy(row -> row.draining = next);
    }

    /**
     * Returns a copy with the settings of the device's stored row. A registration changes neither
     * the flags nor the class.
     */
    public DeviceRow withSettingsOf(DeviceRow stored) {
        return copy(row -> {
            row.deviceClass = stored.deviceClass;
            row.draining = stored.draining;
            row.configuredClass = stored.configuredClass;
            row.slow = stored.slow;
        });
    }

    /** Returns a copy with this slow flag. */
    public DeviceRow withSlow(boolean next) {
        return copy(row -> row.slow = next);
    }

    /** Returns the ids of the slow devices among these. */
    public static Set<DeviceId> slowIds(List<DeviceRow> devices) {
        return devices.stream()
                .filter(DeviceRow::slow)
                .map(DeviceRow::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    private DeviceRow copy(Consumer<Draft> change) {
        Draft row = new Draft(this);
        change.accept(row);
        return new DeviceRow(
                id,
                server,
                path,
                capacityBytes,
                row.state,
                generation,
                row.deviceClass,
                row.draining,
                row.configuredClass,
                row.slow);
    }

    /** The components that a copy can change. */
    private static final class Draft {
        DeviceState state;
        Optional<DeviceClass> deviceClass;
        boolean draining;
        Optional<DeviceClass> configuredClass;
        boolean slow;

        Draft(DeviceRow row) {
            state = row.state;
            deviceClass = row.deviceClass;
            draining = row.draining;
            configuredClass = row.configuredClass;
            slow = row.slow;
        }
    }
}
