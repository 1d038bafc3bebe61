package io.ashlar.dataplane.loop;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop that lends its thread, between two turns, to a call that hardly ever blocks. Waking
 * another thread for a small write, and being woken by it, costs more than the write. If the call
 * blocks after all, a guard runs the loop until it has returned.
 *
 * <p>At most one thread is {@link #inEventLoop} at a time, and sees all that the one before did.
 * The thread that is lent is not: the call reaches the loop as any other thread would.
 */
public final class GuardedLoop extends SingleThreadIoEventLoop {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedLoop.class);

    /** Between the guard's looks. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(17);

    /** A call that has taken so long blocks. It holds the loop up for one look more at most. */
    private static final long BLOCKED_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /** Tasks keep sockets waiting no longer. Netty's own 1 s lets a busy server look frozen. */
    static final long TASKS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long GUARD_RUNS = -1;

    /** Counts departures and returns, so it is odd during a call. */
    private final AtomicLong loanState = new AtomicLong();

    private final Semaphore handedBack = new Semaphore(0);
    private final Thread guard = new FastThreadLocalThread(this::watch);
    private volatile long lentAt;
    private volatile boolean guardSleeps;
    private volatile boolean wantedBack;
    private volatile boolean ended;
    private @Nullable Runnable borrower;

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
     * Has {@code call} run after this turn's tasks; false if no thread is to spare. On the loop.
     */
    public boolean lend(Runnable call) {
        if (borrower != null || loanState.get() == GUARD_RUNS || isShuttingDown()) {
            return false;
        }
        borrower = call;
        return true;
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
            serveBorrower();
        } finally {
            ended = true;
            LockSupport.unpark(guard);
        }
    }

    @Override
    protected int runIo() {
        serveBorrower();
        return super.runIo();
    }

    /** Netty waits for sockets only while this is false. */
    @Override
    protected boolean hasTasks() {
        return super.hasTasks() || borrower != null || wantedBack;
    }

    private void serveBorrower() {
        Runnable call = borrower;
        if (call == null) {
            return;
        }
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
        runAllTasks(TASKS_NANOS);
        if (isShuttingDown()) {
            execute(() -> {}); // the task that was to wake it may just have been taken
        }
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
        while (!wantedBack) {
            try {
                super.runIo();
                runAllTasks(TASKS_NANOS);
            } catch (RuntimeException | Error e) { // thrown on, nobody would ever run the loop
                LOG.error("an event loop iteration failed on the guard thread", e);
            }
        }
        wantedBack = false;
        loanState.set(state + 1);
        handedBack.release();
    }
}
