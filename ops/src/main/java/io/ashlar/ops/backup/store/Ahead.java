package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Runs tasks concurrently, and passes their results to the submitting thread in the order of
 * submission. It limits both the number of tasks in flight and the total memory that they use.
 *
 * @param <T> the type of a task's result
 */
public final class Ahead<T> implements AutoCloseable {
    private record Task<T>(Future<T> result, long bytes) {}

    private final ExecutorService threads;
    private final int maxTasks;
    private final long maxBytes;
    private final Consumer<T> use;
    private final ArrayDeque<Task<T>> inFlight = new ArrayDeque<>();
    private long bytes;

    public Ahead(int maxTasks, Consumer<T> use) {
        this(Executors.newVirtualThreadPerTaskExecutor(), maxTasks, Long.MAX_VALUE, use);
    }

    /**
     * Creates an instance that runs its tasks on {@code threads}, and shuts that executor down when
     * it is closed.
     */
    Ahead(ExecutorService threads, int maxTasks, long maxBytes, Consumer<T> use) {
        this.threads = threads;
        this.maxTasks = maxTasks;
        this.maxBytes = maxBytes;
        this.use = use;
    }

    /** Starts a task, first waiting for earlier tasks if the limit is reached. */
    public void add(Callable<T> work) {
        add(0, work);
    }

    /**
     * Starts a task that uses {@code taskBytes} of memory until its result is consumed, first
     * waiting for earlier tasks if a limit is reached.
     */
    void add(long taskBytes, Callable<T> work) {
        while (!inFlight.isEmpty()
                && (inFlight.size() >= maxTasks || bytes + taskBytes > maxBytes)) {
            take();
        }
        bytes += taskBytes;
        inFlight.add(new Task<>(threads.submit(work), taskBytes));
    }

    /** Adds a task that runs only after all earlier ones have succeeded. */
    void addAfterEarlier(Callable<T> work) {
        List<Task<T>> earlier = List.copyOf(inFlight);
        add(() -> {
            earlier.forEach(task -> await(task.result));
            return work.call();
        });
    }

    /** Waits for all tasks. */
    public void finish() {
        while (!inFlight.isEmpty()) {
            take();
        }
    }

    private void take() {
        Task<T> first = inFlight.remove();
        bytes -= first.bytes;
        use.accept(await(first.result));
    }

    private T await(Future<T> result) {
        try {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return result.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StorageException why) {
                throw new StorageException(why.code(), String.valueOf(why.getMessage()), why);
            }
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(ErrorCode.UNAVAILABLE, "the command was interrupted", e);
        }
    }

    /** Interrupts the tasks in flight, and waits for their end. */
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
