package io.ashlar.metadata.raft.leader;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.catalog.Agenda;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.store.LiveTables;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recomputes the leader's summary of the pending work of each storage server ({@link Agenda}). The
 * computation is slow when many volumes are degraded, so this runs on its own thread and does not
 * delay session checks. Each computation is followed by a pause four times as long, which limits
 * the thread to a fifth of a core. Thread-safe.
 */
public final class AgendaUpdater implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AgendaUpdater.class);
    private static final int PAUSE_FACTOR = 4;

    /**
     * The longest pause between two passes. There is a limit because a pass may have taken long
     * only because the process was frozen.
     */
    private static final long MAX_PAUSE_NANOS = 2_000_000_000L;

    private final ExecutorService worker;
    private volatile Optional<Agenda> agenda = Optional.empty();

    /** What coordinators avoided in the last pass. Only the worker uses it. */
    private Avoided avoided = Avoided.NONE;

    /** The agenda also depends on which mirrors are suspect or avoided. */
    private record Inputs(
            Agenda.Basis basis, Map<ServerId, Optional<DeviceChecks>> checks, Avoided avoided) {
        static Inputs of(long appliedIndex, LeaderView observed) {
            Map<ServerId, Optional<DeviceChecks>> checks = new HashMap<>();
            observed.reports()
                    .forEach((server, report) -> checks.put(server, report.load().deviceChecks()));
            return new Inputs(Agenda.Basis.of(appliedIndex, observed), checks, observed.avoided());
        }
    }

    /** The inputs of the agenda or of the running pass; empty if a new pass is needed. */
    private Optional<Inputs> basis = Optional.empty();

    private boolean working;
    private long pausedUntil = System.nanoTime();

    public AgendaUpdater(String peer) {
        worker =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().name(peer + "-agenda").daemon().factory());
    }

    /** Discards the agenda. Servers poll for all their work until the next pass has finished. */
    public synchronized void restart() {
        agenda = Optional.empty();
        basis = Optional.empty();
    }

    /** Starts a pass if its inputs have changed and the pause is over. */
    public synchronized void poll(LiveTables tables, long appliedIndex, LeaderView observed) {
        if (working || System.nanoTime() - pausedUntil < 0 || worker.isShutdown()) {
            return;
        }
        Optional<Inputs> now = Optional.of(Inputs.of(appliedIndex, observed));
        if (!now.equals(basis)) {
            worker.execute(() -> pass(tables, appliedIndex, observed));
            basis = now;
            working = true;
        }
    }

    private void pass(LiveTables tables, long appliedIndex, LeaderView observed) {
        long began = System.nanoTime();
        try {
            publish(tables.read(view -> Agenda.of(view, observed, appliedIndex, agenda, avoided)));
            avoided = observed.avoided();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.debug("cannot compute the servers' pending work; they will poll for it instead", e);
            restart();
        } finally {
            endPass(System.nanoTime() - began);
        }
    }

    /** Discards the result if {@link #restart} was called during the pass. */
    private synchronized void publish(Agenda found) {
        agenda = basis.map(_ -> found);
    }

    private synchronized void endPass(long worked) {
        working = false;
        pausedUntil = System.nanoTime() + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * worked);
    }

    public Optional<Notice> notice(ServerId server) {
        return agenda.map(known -> known.notice(server));
    }

    @Override
    public synchronized void close() {
        worker.shutdownNow();
    }
}
