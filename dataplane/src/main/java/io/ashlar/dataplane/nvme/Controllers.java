package io.ashlar.dataplane.nvme;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Assigns controller ids, and finds a controller when its I/O queue connects. A host rejects two
 * paths to one subsystem that have the same id, so each server has its own range. Thread-safe.
 */
final class Controllers {

    /** The most controllers that one subsystem can have on one server. */
    static final int PER_SERVER = 128;

    private record Key(String subsystemNqn, int id) {}

    private final Map<Key, Controller> controllers = new HashMap<>();

    /** Ids are assigned in rotation, so that a delayed Connect rarely finds a new controller. */
    private int next;

    /** Creates a controller under a free id of the slot's range; empty if there is none. */
    synchronized Optional<Controller> add(
            String subsystemNqn, int slot, IntFunction<Controller> create) {
        for (int attempt = 0; attempt < PER_SERVER; attempt++) {
            next = (next + 1) % PER_SERVER;
            Key key = new Key(subsystemNqn, 1 + PER_SERVER * slot + next);
            if (!controllers.containsKey(key)) {
                Controller controller = create.apply(key.id);
                controllers.put(key, controller);
                return Optional.of(controller);
            }
        }
        return Optional.empty();
    }

    synchronized Optional<Controller> find(String subsystemNqn, int id) {
        return Optional.ofNullable(controllers.get(new Key(subsystemNqn, id)));
    }

    synchronized void remove(String subsystemNqn, int id) {
        controllers.remove(new Key(subsystemNqn, id));
    }
}
