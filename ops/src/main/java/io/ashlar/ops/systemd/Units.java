package io.ashlar.ops.systemd;

import java.util.List;

/** Controls the units of one machine. */
@FunctionalInterface
public interface Units {
    /** A verb of {@code systemctl}. */
    enum Action {
        SHOW,
        START,
        STOP,
        RESTART
    }

    /**
     * Queues the action without waiting for it, and returns the unit's current state.
     *
     * @throws io.ashlar.common.error.StorageException {@code UNAVAILABLE} if the outcome is unknown
     */
    UnitState request(Action action, Unit unit);

    /** Returns the lines of the unit's configuration that the installed version would refuse. */
    default List<String> mistakes(Unit unit) {
        return List.of();
    }
}
