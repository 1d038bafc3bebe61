package io.ashlar.ops.work;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs the tasks of one kind: one for each subject, and a limited number in all. It keeps a task
 * that has ended until it is released. Thread-safe.
 */
public final class Worker<T extends Task<?, ?>> {

    /** For tasks that may block in a file system, where a virtual thread keeps its carrier. */
    public static final ThreadFactory PLATFORM = Thread.ofPlatform().daemon().factory();

    public static final ThreadFactory VIRTUAL = Thread.ofVirtual().factory();
    public static final int UNLIMITED = Integer.MAX_VALUE;
    public static final Duration UNTIL_END = ChronoUnit.FOREVER.getDuration();

    private final ThreadFactory threads;
    private final int maxTasks;
    private final Duration cleanupTime;
    private final Map<Object, T> tasks = new HashMap<>();
    private final List<T> abandoned = new ArrayList<>();
    private final ExecutorService renewals = Executors.newVirtualThreadPerTaskExecutor();
    private int reserved;

    /** A released task keeps its subject and its place for up to {@code cleanupTime}. */
    public Worker(ThreadFactory threads, int maxTasks, Duration cleanupTime) {
        this.threads = threads;
        this.maxTasks = maxTasks;
        this.cleanupTime = cleanupTime;
    }

    public synchronized Optional<T> find(Object subject) {
        return Optional.ofNullable(tasks.get(subject));
    }

    public synchronized List<T> tasks() {
        return List.copyOf(tasks.values());
    }

    /** The tasks whose threads have not ended, including those that have been released. */
    public synchronized List<T> running() {
        return Stream.concat(tasks.values().stream(), abandoned.stream())
                .filter(Task::isRunning)
                .toList();
    }

    synchronized boolean hasRoom() {
        return tasks.size() + reserved < maxTasks;
    }

    /**
     * Starts a task, unless its subject has one or there is no room.
     *
     * @param wake is called when the task ends, or has a change to report
     */
    public synchronized void start(T task, Runnable wake) {
        if (hasRoom() && !tasks.containsKey(task.subject())) {
            task.start(threads, wake);
            tasks.put(task.subject(), task);
        }
    }

    /**
     * Claims a task that a user has requested, and runs it under a {@link Renewal} of its own.
     *
     * @param claim requests the claim. It is not called if there is no room
     * @param task returns the task, if the answer grants the claim. Its subject must be new
     * @return the answer; empty if there is no room
     */
    public <C> Optional<C> submit(Supplier<C> claim, Function<C, Optional<T>> task) {
        if (!reserve()) {
            return Optional.empty();
        }
        Optional<T> granted = Optional.empty();
        try {
            C answer = claim.get();
            granted = task.apply(answer);
            return Optional.of(answer);
        } finally {
            useReservation(granted);
        }
    }

    private synchronized boolean reserve() {
        boolean room = hasRoom();
        reserved += room ? 1 : 0;
        return room;
    }

    private synchronized void useReservation(Optional<T> granted) {
        reserved--;
        granted.ifPresent(task -> {
            renewals.execute(() -> supervise(task));
            tasks.put(task.subject(), task);
        });
    }

    private void supervise(T task) {
        try {
            task.start(threads, () -> {});
            Renewal.DEFAULT.supervise(task);
        } finally {
            forget(task);
        }
    }

    /**
     * Cancels a task unless it has ended. Repeat the call until the task is gone, which is when it
     * has ended or its time for the clean-up has passed.
     */
    public void release(T task) {
        task.cancel();
        if (!task.isRunning() || task.sinceCancellation().compareTo(cleanupTime) >= 0) {
            forget(task);
        }
    }

    private synchronized void forget(T task) {
        if (tasks.remove(task.subject(), task)) {
            abandoned.add(task);
        }
        abandoned.removeIf(other -> !other.isRunning());
    }

    /**
     * Waits up to {@code limit} for the tasks and their reports. Submitted tasks that have not
     * ended by then are interrupted, and their claims expire.
     */
    public void close(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        renewals.shutdown();
        tasks().forEach(task -> task.awaitEnd(Duration.ofNanos(deadline - System.nanoTime())));
        try {
            var _ = renewals.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        renewals.shutdownNow();
    }
}
