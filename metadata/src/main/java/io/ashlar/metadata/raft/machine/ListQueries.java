package io.ashlar.metadata.raft.machine;

import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.exceptions.ReadException;

/**
 * Runs the queries that scan whole tables on a small thread pool, so that lease requests and
 * heartbeats never wait behind them. Ratis itself would run any number of them at once, some on the
 * thread that applies the log. A query is dropped if it has been queued for longer than the
 * client's timeout. Thread-safe.
 */
final class ListQueries implements AutoCloseable {

    static final int MAX_QUEUED = 256;

    private final ThreadPoolExecutor executor;
    private final LongSupplier clock;

    /** Uses half of the processors, and four at most. */
    ListQueries() {
        this(Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4), System::nanoTime);
    }

    ListQueries(int threads, LongSupplier clock) {
        this.clock = clock;
        this.executor =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        1,
                        TimeUnit.MINUTES,
                        new ArrayBlockingQueue<>(MAX_QUEUED),
                        Thread.ofPlatform().daemon().name("lists-", 1).factory());
        executor.allowCoreThreadTimeOut(true);
    }

    /**
     * Returns whether a query belongs on these threads: its cost grows with the size of the
     * cluster, and no client I/O waits for it.
     */
    static boolean accepts(Query query) {
        return query instanceof Query.ListVolumes
                || query instanceof Query.ShowConditions
                || query instanceof Query.CountOutages
                || query instanceof Query.ListSnapshots
                || query instanceof Query.ListDeletedVolumes
                || query instanceof Query.ListSchedules
                || query instanceof Query.ListJobs
                || query instanceof Query.ListSelectors
                || query instanceof Query.ListDrills
                || query instanceof Query.NextDrill
                || (query instanceof Query.ListOperations list && list.id().isEmpty())
                || query instanceof Query.ListPublished
                || query instanceof Query.ListHostPaths
                || query instanceof Query.ShowServerPaths
                || query instanceof Query.ShowBalance
                || query instanceof Query.ShowUsage
                || query instanceof Query.ShowVolumeUsage
                || query instanceof Query.ListMirrors
                || query instanceof Query.ReadNews
                || query instanceof Query.ReadAudit
                || query instanceof Query.ReadOlderNewsPage
                || query instanceof Query.FindSnapshots
                || query instanceof Query.ShowContents
                || query instanceof Query.ShowHistory
                || (query instanceof Query.ListServers servers && servers.details())
                || (query instanceof Query.ShowStatus status && !status.brief());
    }

    /** Runs a query. If it is dropped, it fails with {@link ReadException}, which clients retry. */
    <T> CompletableFuture<T> submit(Supplier<T> query) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        long deadline = clock.getAsLong() + ClientSettings.REQUEST_TIMEOUT.toNanos();
        try {
            executor.execute(() -> {
                if (executor.isShutdown() || clock.getAsLong() - deadline > 0) {
                    answer.completeExceptionally(
                            new ReadException("the list query waited too long in the queue"));
                } else {
                    var _ = answer.completeAsync(query, Runnable::run);
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(new ReadException(e));
        }
        return answer;
    }

    @Override
    public void close() {
        executor.shutdown();
    }
}
