package io.ashlar.ops.work;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a worker run the tasks that the mapping tables assign to this process. Each step polls the
 * kind, cancels the tasks whose claim is lost, starts, renews and reports the others, and claims
 * more if there is room. A task that fails and keeps its claim is retried with backoff.
 *
 * <p>Tasks continue while the metadata group does not answer. If a request fails, the next step
 * sends it again if it is still needed. Each kind has its own thread, because a query may wait
 * behind other long ones.
 */
public final class Poller<A, T extends Task<A, ?>> {
    private static final Logger LOG = LoggerFactory.getLogger(Poller.class);

    /** Shorter outages are normal during elections and restarts, and are not logged. */
    private static final Duration QUIET = Duration.ofSeconds(10);

    /** What is known of the earlier tasks under one claim. */
    private static final class History {
        final Backoff retry = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(15));
        String failure = "";
        boolean reported;
    }

    private final MetadataClient metadata;
    private final TaskKind<T> kind;
    private final Worker<T> worker;
    private final PeriodicTask steps;
    private final Map<Object, History> histories = new HashMap<>();

    /** {@code what} completes "cannot ..." in the log. */
    public Poller(String what, MetadataClient metadata, TaskKind<T> kind) {
        this.metadata = metadata;
        this.kind = kind;
        this.worker = kind.worker();
        this.steps =
                new PeriodicTask(
                        what,
                        new Backoff(Duration.ofMillis(250), Duration.ofSeconds(4)),
                        QUIET,
                        this::step);
    }

    public void start() {
        steps.start();
    }

    /** Requests a step now. */
    public void wake() {
        steps.wake();
    }

    /**
     * Takes one step, and returns the pause until the next.
     *
     * @throws StorageException if a request failed or was refused, as when another process was
     *     faster. A refusal does not keep the other requests from being sent
     */
    public Duration step() {
        return step(System.nanoTime());
    }

    Duration step(long nowNanos) {
        TaskKind.Poll<T> poll = kind.poll();
        releaseAllBut(poll.claimed());
        List<StorageException> refusals = new ArrayList<>();
        poll.claimed().forEach(task -> attempt(() -> advance(task, nowNanos), refusals));
        if (worker.hasRoom()) {
            poll.claims().forEach(command -> attempt(() -> claim(command), refusals));
        }
        if (!refusals.isEmpty()) {
            throw refusals.getFirst();
        }
        return poll.pause();
    }

    private static void attempt(Runnable request, List<StorageException> refusals) {
        try {
            request.run();
        } catch (StorageException e) {
            if (e.code() == ErrorCode.UNAVAILABLE) {
                throw e;
            }
            refusals.add(e);
        }
    }

    private void claim(Command command) {
        metadata.submit(command, Answer.class);
        wake();
    }

    /** A cancelled task stays cancelled, even if its claim returns. */
    private void releaseAllBut(List<T> claimed) {
        Map<Object, T> bySubject = new HashMap<>();
        claimed.forEach(task -> bySubject.put(task.subject(), task));
        for (T task : worker.tasks()) {
            T latest = bySubject.get(task.subject());
            if (latest == null || !latest.hasClaimOf(task) || task.isCancelled()) {
                histories.remove(task.subject());
                worker.release(task);
            }
        }
    }

    private void advance(T latest, long nowNanos) {
        Optional<T> known = worker.find(latest.subject());
        if (known.isEmpty()) {
            start(latest);
            return;
        }
        T task = known.get();
        if (task.isCancelled()) {
            return; // it still has its memory and its locks
        }
        if (task.isRunning()) {
            task.renew(latest.arguments());
            return;
        }
        History history = histories.computeIfAbsent(task.subject(), _ -> new History());
        // A report may end the claim, which only the next poll shows.
        boolean retry =
                history.reported && task.failure().isPresent() && history.retry.ready(nowNanos);
        if (!history.reported) {
            task.report();
            record(task, history);
        }
        if (retry || task.isDueAgain(latest.arguments())) {
            history.reported = false;
            worker.release(task);
            start(latest);
        }
    }

    private void start(T task) {
        worker.start(task, kind.pollsAfterEachTask() ? this::wake : () -> {});
    }

    private static void record(Task<?, ?> task, History history) {
        history.reported = true;
        if (task.failure().isEmpty()) {
            history.failure = "";
            history.retry.reset();
            return;
        }
        Throwable cause = task.failure().get();
        String reason = PeriodicTask.describe(cause);
        boolean superseded =
                cause instanceof InterruptedException
                        || (cause instanceof StorageException e && e.code() == ErrorCode.FENCED);
        if (!superseded && !reason.equals(history.failure)) {
            LOG.warn("{}: {}", task, reason);
        }
        history.failure = reason;
        history.retry.failed(task.endedNanos());
    }

    /**
     * Cancels all tasks, gives them up to {@code limit} to release their locks and holds, and
     * closes the kinds in this order.
     */
    public static void closeAll(List<Poller<?, ?>> pollers, Duration limit) {
        pollers.forEach(poller -> poller.steps.close());
        pollers.forEach(poller -> poller.worker.tasks().forEach(Task::cancel));
        long startNanos = System.nanoTime();
        for (Poller<?, ?> poller : pollers) {
            poller.worker.close(limit.minusNanos(System.nanoTime() - startNanos));
            poller.kind.close();
        }
    }
}
