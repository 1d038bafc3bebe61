package io.ashlar.ops.host.relay;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.id.Opener;
import io.ashlar.common.time.Polling;
import io.ashlar.ops.attach.Route;
import io.ashlar.ops.host.freeze.Freezable;
import io.ashlar.ops.host.freeze.Freezer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * One process's hold on one volume. It takes the volume once, and presents that grant on each later
 * connection, so a process that was fenced never returns. Thread-safe.
 */
final class Grant {

    /**
     * What the relay's next process needs.
     *
     * @param export what the process attaches; empty until the request to take the volume is
     *     answered
     * @param volumeId empty until a server has opened the export
     */
    record State(
            String volume,
            LocalProcess process,
            Opener opener,
            Optional<String> export,
            Optional<Long> volumeId) {
        State with(String taken, Optional<Long> id) {
            return new State(volume, process, opener, Optional.of(taken), id);
        }
    }

    /** The volume's last owner may have just exited, on any machine. */
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(3);

    /** A guest that boots after a power cut waits for the cluster. */
    private static final Duration BOOT_TIMEOUT = ChronoUnit.FOREVER.getDuration();

    /**
     * A running guest stands still while a disk is added to it. One that reconnects tries again.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A guest opens each of its disks within this time of its start, or of the disk before. */
    static final Duration START_TIME = Duration.ofMinutes(1);

    private final Freezer freezer;
    private final StateFiles<State> files;
    private volatile State state;
    private Optional<Route> route;

    private volatile long startingUntil = System.nanoTime();

    /** Guarded by {@link Grants}, as is {@link #lost}. */
    int connections;

    /** How many of the process's connections have failed, and are not yet replaced. */
    int lost;

    Grant(Freezer freezer, StateFiles<State> files, State state) {
        this.freezer = freezer;
        this.files = files;
        this.state = state;
        this.lost = state.volumeId.isPresent() ? 1 : 0;
        this.route =
                state.volumeId.map(_ ->
                        Route.resumed(
                                freezer.cluster(), state.export.orElseThrow(), state.volumeId));
        freezable().ifPresent(freezer::add);
    }

    State state() {
        return state;
    }

    private Optional<Freezable> freezable() {
        State now = state;
        return now.volumeId
                .flatMap(
                        id -> Freezable.ofProcess(now.export.orElseThrow(), id, now.opener.guest()))
                .filter(_ -> ObjectNames.isValid(now.volume));
    }

    /** Whether a guest that was starting has just opened this volume. */
    boolean isOfStartingGuest() {
        return startingUntil - System.nanoTime() > 0;
    }

    /**
     * Takes the volume if it has not yet, and chooses the server for a connection.
     *
     * @param starting whether the process has only just begun to open its disks
     */
    synchronized Route.Choice choose(
            boolean migration, boolean starting, BooleanSupplier connected) {
        boolean isGuest = !state.opener.guest().isEmpty();
        boolean boots = isGuest && starting && state.volumeId.isEmpty();
        if (route.isEmpty()) {
            String export = take(migration, boots ? BOOT_TIMEOUT : TIMEOUT, connected);
            save(state.with(export, Optional.empty()));
            route =
                    Optional.of(
                            isOwner()
                                    ? Route.forNewClient(freezer.cluster(), export)
                                    : Route.to(freezer.cluster(), export));
        }
        // Without a grant, the name may be misspelt.
        Duration timeout =
                boots && isOwner() ? BOOT_TIMEOUT : isGuest ? TIMEOUT : Route.FAILOVER_TIMEOUT;
        Route.Choice choice = route.get().choose(timeout, connected);
        if (state.volumeId.isEmpty()) {
            save(state.with(choice.export().name(), choice.export().volumeId()));
            freezable().ifPresent(freezer::add);
        }
        if (boots) {
            startingUntil = System.nanoTime() + START_TIME.toNanos();
        }
        return choice;
    }

    private boolean isOwner() {
        return state.export.filter(export -> !export.equals(state.volume)).isPresent();
    }

    /** A snapshot or a publication needs no owner. */
    private String take(boolean migration, Duration timeout, BooleanSupplier connected) {
        if (!ObjectNames.isValid(state.volume)) {
            return state.volume;
        }
        save(state); // first, because the request may succeed without an answer
        return Polling.retry(
                HANDOVER_TIMEOUT,
                Set.of(ErrorCode.IN_USE),
                () ->
                        Route.retry(
                                state.volume,
                                timeout,
                                connected,
                                () ->
                                        freezer.cluster()
                                                .take(state.volume, state.opener, migration)));
    }

    private void save(State next) {
        files.write(next.opener.request().toString(), next);
        state = next;
    }

    /** Gives the volume back. After a failure it can be called again. */
    synchronized void release() {
        if (isOwner() || (state.export.isEmpty() && ObjectNames.isValid(state.volume))) {
            freezer.cluster().release(state.export.orElse(state.volume), state.opener);
        }
        forget();
    }

    synchronized void forget() {
        freezable().ifPresent(freezer::remove);
        files.delete(state.opener.request().toString());
    }
}
