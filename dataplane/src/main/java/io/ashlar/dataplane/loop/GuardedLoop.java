package io.ashlar.dataplane.loop;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop that can run a potentially blocking call, such as a small disk write, on its own
 * thread between two iterations. The code calls this "lending" the thread. It saves handing the
 * call to another thread and the result back, which costs more than a small write itself. The call
 * rarely blocks. If it does, a standby thread, the guard, runs the event loop until the call
 * returns (threads.md).
 *
 * <p>The two threads never run the loop at the same time: {@link #inEventLoop} is true for at most
 * one of them, and that thread sees all memory writes of the thread that ran the loop before it.
 * During the potentially blocking call, {@code inEventLoop} is false for the calling thread. Code
 * in the call must therefore submit tasks to the loop, as if it ran on an unrelated thread.
 */
public final class GuardedLoop extends SingleThreadIoEventLoop {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedLoop.class);

    /** The interval at which the guard thread checks for a blocked call. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(17);

    /**
     * A call that has run for this long counts as blocked. The loop stalls until the guard thread's
     * next check notices the call.
     */
    private static final long BLOCKED_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /**
     * The longest time that tasks may delay socket I/O. With Netty's default of 1 s, a busy server
     * looks frozen.
     */
    static final long TASKS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long GUARD_RUNS = -1;

    /**
     * Incremented when a call starts and when it ends, so it is odd during a call. It is {@link
     * #GUARD_RUNS} while the guard runs the loop.
     */
    private final AtomicLong loanState = new AtomicLong();

    private final Semaphore handedBack = new Semaphore(0);
    private final Thread guard = new FastThreadLocalThread(this::watch);
    private volatile long lentAt;
    private volatile boolean guardSleeps;
    private volatile boolean wantedBack;
    private volatile boolean ended;
    private @Nullable Runnable borrower;

    /** Further attempts to borrow the thread, for when the scheduled call has ended or blocks. */
    private final Queue<Runnable> nextBorrowers = new ArrayDeque<>();

    GuardedLoop(IoEventLoopGroup parent, Executor threads, IoHandlerFactory handlers) {
        super(
                parent,
                threads,
                handlers,
                Integer.MAX_VALUE,
                RejectedExecutionHandlers.reject(),
                TimeUnit.NANOSECONDS.toMillis(TASKS_NANOS));
    }

    /**
     * Schedules {@code call} to run after this iteration's tasks. Returns false if a call is
     * already scheduled or running, or if the loop is shutting down. Call on the loop.
     */
    public boolean lend(Runnable call) {
        if (borrower != null || loanState.get() == GUARD_RUNS || isShuttingDown()) {
            return false;
        }
        borrower = call;
        return true;
    }

    /**
     * Like {@link #lend}, but waits for a call that is already scheduled. It runs {@code declined}
     * instead if that call blocks, or the loop is shutting down.
     */
    public void lendSoon(Runnable call, Runnable declined) {
        if (borrower != null) {
            nextBorrowers.add(() -> lendSoon(call, declined));
        } else if (!lend(call)) {
            declined.run();
        }
    }

    private void retryBorrowers() {
        for (int left = nextBorrowers.size(); left > 0; left--) {
            safeExecute(nextBorrowers.remove());
        }
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        long state = loanState.get();
        return isLent(state)
                ? state == GUARD_RUNS && guard.equals(thread)
                : super.inEventLoop(thread);
    }

    private static boolean isLent(long state) {
        return (state & 1) != 0;
    }

    @Override
    protected void run() {
        guard.setName(Thread.currentThread().getName() + "-guard");
        guard.setDaemon(true);
        guard.start();
        try {
            super.run();
            serveBorrowers();
        } finally {
            ended = true;
            LockSupport.unpark(guard);
        }
    }

    @Override
    protected int runIo() {
        serveBorrowers();
        return super.runIo();
    }

    /**
     * Reports a waiting call or handback as a task, because Netty blocks on its sockets only while
     * this method returns false.
     */
    @Override
    protected boolean hasTasks() {
        return super.hasTasks() || borrower != null || wantedBack;
    }

    private void serveBorrowers() {
        if (borrower == null) {
            return;
        }
        for (Runnable call = borrower; call != null; call = borrower) {
            serve(call);
        }
        runAllTasks(TASKS_NANOS);
        if (isShuttingDown()) {
            execute(() -> {}); // the task meant to wake the loop may just have been consumed
        }
    }

    private void serve(Runnable call) {
        borrower = null;
        lentAt = System.nanoTime();
        long state = loanState.incrementAndGet();
        if (guardSleeps) {
            guardSleeps = false;
            LockSupport.unpark(guard);
        }
        safeExecute(call);
        if (!loanState.compareAndSet(state, state + 1)) {
            wantedBack = true;
            wakeup(false);
            handedBack.acquireUninterruptibly();
        }
        retryBorrowers();
    }

    private void watch() {
        while (!ended) {
            check();
        }
    }

    private void check() {
        long before = loanState.get();
        LockSupport.parkNanos(this, CHECK_NANOS);
        long seen = loanState.get();
        if (!isLent(seen)) {
            sleepWhile(before);
        } else if (System.nanoTime() - lentAt >= BLOCKED_NANOS
                && loanState.compareAndSet(seen, GUARD_RUNS)) {
            runAsGuard(seen);
        }
    }

    private void sleepWhile(long seen) {
        while (loanState.get() == seen && !ended) {
            guardSleeps = true;
            if (loanState.get() == seen) {
                LockSupport.park(this);
            }
            guardSleeps = false;
        }
    }

    private void runAsGuard(long state) {
        retryBorrowers();
        while (!wantedBack) {
            try {
                super.runIo();
                runAllTasks(TASKS_NANOS);
            } catch (RuntimeException
                    | Error e) { // if the guard died, the loop would never run again
                LOG.error("an event loop iteration failed on the guard thread", e);
            }
        }
        wantedBack = false;
        loanState.set(state + 1);
        handedBack.release();
    }
}
