package io.ashlar.metadata.raft.leader;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.periodic.LoadSampler;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.store.LiveTables;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link LoadSampler} on its own thread, because measuring a large volume is slow and must
 * not delay session checks. Each pass is followed by a pause four times as long. One thread polls.
 */
public final class LoadRecorder implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LoadRecorder.class);
    private static final int PAUSE_FACTOR = 4;
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ExecutorService worker;
    private final LeaderCommands commands;
    private LoadSampler sampler = new LoadSampler();

    /** Completes with the time at which the next pass may begin. */
    private Future<Long> pass = CompletableFuture.completedFuture(System.nanoTime());

    public LoadRecorder(String peer, Function<List<Command>, CompletableFuture<?>> call) {
        worker =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().name(peer + "-load").daemon().factory());
        commands = new LeaderCommands(call);
    }

    /** Forgets what this peer has seen in an earlier term. */
    public void restart() {
        sampler = new LoadSampler();
    }

    /** Starts a pass if the pause is over. */
    public synchronized void poll(LiveTables tables, LeaderView observed) {
        if (pass.isDone() && !worker.isShutdown() && System.nanoTime() - pass.resultNow() >= 0) {
            LoadSampler current = sampler;
            pass = worker.submit(() -> sample(current, tables, observed));
        }
    }

    private long sample(LoadSampler current, LiveTables tables, LeaderView observed) {
        long began = System.nanoTime();
        try {
            commands.propose(tables.read(view -> current.due(view, observed)), began);
        } catch (RuntimeException | Error e) { // rethrowing would end the recording
            LOG.debug("cannot sample the load", e);
        }
        long now = System.nanoTime();
        return now + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (now - began));
    }

    @Override
    public synchronized void close() {
        worker.shutdownNow();
    }
}
