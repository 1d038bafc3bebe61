package io.ashlar.ops.machine;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.systemd.Unit;
import io.ashlar.ops.systemd.UnitState;
import io.ashlar.ops.systemd.Units;
import io.ashlar.ops.systemd.Units.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The daemons of all machines, with their states at the start of one command. Not thread-safe. */
public final class ClusterUnits {
    /** One daemon of one machine. */
    record Instance(String machine, Unit unit, UnitState initial) {
        @Override
        public String toString() {
            return unit.unitName() + " on " + machine;
        }
    }

    private final Map<String, Units> machines;
    private final Duration timeout;
    private final Consumer<String> progress;
    private final List<Instance> instances = new ArrayList<>();
    private final List<String> unreachable = new ArrayList<>();

    /**
     * Queries all machines.
     *
     * @param timeout the longest wait for one step
     * @param progress receives a line before each step
     */
    public ClusterUnits(Map<String, Units> machines, Duration timeout, Consumer<String> progress) {
        this.machines = new TreeMap<>(machines);
        this.timeout = timeout;
        this.progress = progress;
        this.machines.forEach((name, units) -> {
            try {
                instances.addAll(
                        Stream.of(Unit.values())
                                .map(unit ->
                                        new Instance(name, unit, units.request(Action.SHOW, unit)))
                                .toList());
            } catch (StorageException e) {
                unreachable.add(
                        "machine '%s' cannot be controlled (%s)".formatted(name, e.getMessage()));
            }
        });
    }

    Duration timeout() {
        return timeout;
    }

    /** Describes each machine that did not answer. */
    List<String> unreachable() {
        return List.copyOf(unreachable);
    }

    List<Instance> select(Unit unit, Predicate<UnitState> initially) {
        return instances.stream()
                .filter(one -> one.unit == unit && initially.test(one.initial))
                .toList();
    }

    /** Describes each configuration line with which a running daemon would not start again. */
    List<String> mistakes() {
        return instances.stream()
                .filter(one -> !one.initial.stopped())
                .flatMap(one ->
                        Objects.requireNonNull(machines.get(one.machine))
                                .mistakes(one.unit)
                                .stream()
                                .map(mistake ->
                                        "on machine '%s', %s".formatted(one.machine, mistake)))
                .distinct()
                .toList();
    }

    /**
     * Returns when a new process serves. Daemons that share the agent's process restart together,
     * so one that has restarted since this command began is only awaited.
     */
    void restart(Instance daemon) {
        progress.accept("restarting " + daemon);
        String before = daemon.initial.invocation();
        if (request(Action.SHOW, daemon).invocation().equals(before)) {
            request(Action.RESTART, daemon);
        }
        await(daemon, state -> state.serving() && !state.invocation().equals(before));
    }

    void beginStart(Instance daemon) {
        progress.accept("starting " + daemon);
        request(Action.START, daemon);
    }

    void beginStop(Instance daemon) {
        progress.accept("stopping " + daemon);
        request(Action.STOP, daemon);
    }

    /** Polls through failures, because the machine's agent may restart too. */
    UnitState await(Instance daemon, Predicate<UnitState> done) {
        UnitState state =
                new Polling()
                        .await(
                                timeout,
                                () ->
                                        Answers.retryWhileUnavailable(
                                                () -> request(Action.SHOW, daemon)),
                                done);
        if (!done.test(state)) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "%s is still %s after %d s: see 'journalctl -u %s -u ashlar-agent' there"
                            .formatted(
                                    daemon,
                                    state.activeState(),
                                    timeout.toSeconds(),
                                    daemon.unit.unitName()));
        }
        return state;
    }

    private UnitState request(Action action, Instance daemon) {
        return Objects.requireNonNull(machines.get(daemon.machine)).request(action, daemon.unit);
    }
}
