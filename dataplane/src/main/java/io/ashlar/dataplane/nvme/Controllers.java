package io.ashlar.dataplane.nvme;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.IntFunction;

/**
 * Assigns controller ids, and finds a controller when its I/O queue connects. A host rejects two
 * paths to one subsystem that have the same id, so each server has its own range. Thread-safe.
 */
final class Controllers {

    /** The most controllers that one subsystem can have on one server. */
    static final int PER_SERVER = 128;

    /** The most controllers of a subsystem whose hosts have not authenticated yet. */
    static final int UNAUTHENTICATED = 64;

    /** The controllers of each subsystem by id, oldest first. */
    private final Map<String, SequencedMap<Integer, Controller>> subsystems = new HashMap<>();

    /** Ids are assigned in rotation, so that a delayed Connect rarely finds a new controller. */
    private int next;

    /**
     * Creates a controller under a free id of the slot's range; empty if there is none. Call it on
     * the subsystem's loop.
     */
    synchronized Optional<Controller> add(
            String subsystemNqn, int slot, IntFunction<Controller> create) {
        evictUnauthenticated(subsystemNqn);
        Map<Integer, Controller> controllers =
                subsystems.computeIfAbsent(subsystemNqn, _ -> new LinkedHashMap<>());
        for (int attempt = 0; attempt < PER_SERVER; attempt++) {
            next = (next + 1) % PER_SERVER;
            int id = 1 + PER_SERVER * slot + next;
            if (!controllers.containsKey(id)) {
                Controller controller = create.apply(id);
                controllers.put(id, controller);
                return Optional.of(controller);
            }
        }
        return Optional.empty();
    }

    /** Keeps connections that only name a host from using up the ids that this host needs. */
    private void evictUnauthenticated(String subsystemNqn) {
        List<Controller> waiting =
                of(subsystemNqn).values().stream().filter(one -> !one.isStarted()).toList();
        if (waiting.size() >= UNAUTHENTICATED) {
            waiting.getFirst().end("too many connections have not authenticated");
        }
    }

    private Map<Integer, Controller> of(String subsystemNqn) {
        return Objects.requireNonNullElse(subsystems.get(subsystemNqn), Map.of());
    }

    synchronized List<LivePath> paths() {
        return subsystems.values().stream()
                .flatMap(controllers -> controllers.values().stream())
                .map(Controller::live)
                .toList();
    }

    synchronized Optional<Controller> find(String subsystemNqn, int id) {
        return Optional.ofNullable(of(subsystemNqn).get(id));
    }

    synchronized void remove(String subsystemNqn, int id) {
        subsystems.computeIfPresent(
                subsystemNqn,
                (_, controllers) -> {
                    controllers.remove(id);
                    return controllers.isEmpty() ? null : controllers;
                });
    }
}
