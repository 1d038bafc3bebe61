package io.ashlar.dataplane.store.log.read;

import io.ashlar.dataplane.store.log.task.Inbox;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the short reads, of blocks and of block map pages, that miss the page cache.
 *
 * <p>One thread, the leader, starts readahead for all queued reads and then waits for them in turn.
 * That keeps many reads in flight without waking a thread for each. Before the leader blocks, it
 * answers all reads that have completed.
 *
 * <p>A watchdog thread starts a new leader if one read stalls while others wait. A sector that the
 * disk keeps retrying therefore delays other reads only briefly.
 */
public final class DiskReads implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DiskReads.class);

    /** A leader that is blocked on one read for this long, while others wait, is replaced. */
    private static final long STALL_NANOS = 5_000_000;

    private static final int MAX_ANSWER_BATCH = 32;
    private static final long REPLACED = -1;

    /** One read. Only one thread uses it at a time. */
    public interface Read {

        /** Starts fetching the data. Returns true if it was cached and has been read. */
        boolean begin();

        /** Reads the data, blocking on the disk. */
        void finish();

        /** Delivers the result. */
        void answer();
    }

    /** A no-op that wakes the leader. */
    private static final Read NOTHING =
            new Read() {
                @Override
                public boolean begin() {
                    return true;
                }

                @Override
                public void finish() {}

                @Override
                public void answer() {}
            };

    private final String name;
    private final int maxThreads;
    private final Inbox<Read> submitted = new Inbox<>();
    private final Queue<Read> begun = new ConcurrentLinkedQueue<>();
    private final AtomicInteger outstanding = new AtomicInteger();
    private final AtomicInteger leaders = new AtomicInteger();
    private final Thread watchdog;
    private volatile boolean watchdogSleeps;
    private volatile Leader leader = new Leader();
    private volatile boolean closed;

    /** Creates an instance in which at most {@code maxThreads} threads block on the disk. */
    public DiskReads(String name, int maxThreads) {
        this.name = name;
        this.maxThreads = maxThreads;
        this.watchdog = Thread.ofPlatform().name(name + "-guard").daemon().unstarted(this::watch);
    }

    public void start() {
        lead();
        watchdog.start();
    }

    /** Submits a read. Thread-safe. */
    public void add(Read read) {
        boolean alone = outstanding.getAndIncrement() == 0;
        submitted.add(read);
        if (!alone && watchdogSleeps) {
            watchdogSleeps = false;
            LockSupport.unpark(watchdog);
        }
    }

    /** Returns whether any read is unanswered. */
    boolean busy() {
        return outstanding.get() > 0;
    }

    private void lead() {
        leader = new Leader();
        Thread.ofPlatform().name(name + "-" + leaders.getAndIncrement()).daemon().start(leader);
    }

    /** Processes reads until the device is closed, or the watchdog replaces this leader. */
    private final class Leader implements Runnable {

        /** Odd while the leader is blocked. The watchdog overwrites it to replace the leader. */
        private final AtomicLong turn = new AtomicLong();

        private final List<Read> read = new ArrayList<>();

        @Override
        public void run() {
            boolean leads = true;
            while (leads && !closed) {
                Read one = submitted.poll();
                if (one == null && begun.isEmpty()) {
                    answer();
                    submitted.await(Long.MAX_VALUE);
                } else if (one != null && begun.isEmpty() && submitted.isEmpty()) {
                    leads = await(one); // the only read: skip the readahead
                } else {
                    for (; one != null; one = submitted.poll()) {
                        begin(one);
                    }
                    leads = finishOldest();
                }
            }
            answer();
            leaders.decrementAndGet();
        }

        private void begin(Read one) {
            (began(one) ? read : begun).add(one);
        }

        private boolean began(Read one) {
            try {
                return one.begin();
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.error("{}: cannot start a read", name, e);
                return false;
            }
        }

        private void finish(Read one) {
            try {
                one.finish();
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.error("{}: a read failed; the device thread will retry it", name, e);
            }
        }

        /** Completes the oldest started read. Returns whether this thread is still the leader. */
        private boolean finishOldest() {
            Read oldest = begun.poll();
            if (oldest == null) {
                return true;
            }
            if (!began(oldest)) {
                return await(oldest);
            }
            read.add(oldest);
            if (read.size() >= MAX_ANSWER_BATCH) {
                answer();
            }
            return true;
        }

        private boolean await(Read one) {
            answer();
            long now = turn.incrementAndGet();
            finish(one);
            read.add(one);
            return turn.compareAndSet(now, now + 1);
        }

        private void answer() {
            for (Read one : read) {
                try {
                    one.answer();
                } catch (RuntimeException | OutOfMemoryError e) {
                    LOG.error("{}: cannot deliver the result of a read", name, e);
                } finally {
                    outstanding.decrementAndGet();
                }
            }
            read.clear();
        }
    }

    private void watch() {
        while (!closed) {
            if (outstanding.get() > 1) {
                Leader before = leader;
                long turn = before.turn.get();
                LockSupport.parkNanos(this, STALL_NANOS);
                boolean waiting = (turn & 1) != 0 && outstanding.get() > leaders.get();
                if (waiting
                        && leaders.get() < maxThreads
                        && before.turn.compareAndSet(turn, REPLACED)) {
                    lead();
                }
            } else {
                watchdogSleeps = true;
                if (outstanding.get() <= 1 && !closed) {
                    LockSupport.park(this);
                }
                watchdogSleeps = false;
            }
        }
    }

    /** Stops the threads. No read may be outstanding. */
    @Override
    public void close() {
        closed = true;
        add(NOTHING);
        LockSupport.unpark(watchdog);
    }
}
