package io.ashlar.ops.source;

import io.ashlar.common.block.Blocks;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when the requests to one runner's sources may run. A background copy yields to the reads
 * of its own volume's clients, for at most a third of its time. Only two copies run at a time, so
 * that their read-ahead fits into the cache. The others take turns with them. Thread-safe.
 */
public final class CopySchedule {

    private static final int CONCURRENT_COPIES = 2;

    /** The memory of all clients' reads in flight. One source may take a quarter. */
    private static final int MEMORY_BYTES =
            (int) Math.min(128 << 20, Math.max(24 << 20, Runtime.getRuntime().maxMemory() / 4));

    /**
     * A read is fetched, decoded, assembled and encoded, and comes with up to a chunk on each side.
     */
    private static final int COPIES_IN_MEMORY = 4;

    private static final int EXTRA_BLOCKS = 64;

    /**
     * Before a read, a copy yields for at most the duration of its previous step divided by this.
     */
    private static final int YIELD_DIVISOR = 2;

    private static final Duration LONGEST_YIELD = Duration.ofMillis(500);

    private static final Duration TURN = Duration.ofSeconds(30);

    /** A copy that has asked for nothing for this long loses its turn. */
    private static final Duration IDLE = Duration.ofSeconds(2);

    private final Semaphore slots = new Semaphore(CONCURRENT_COPIES, true);
    private final Semaphore memory = new Semaphore(MEMORY_BYTES, true);
    private final Semaphore extraMemory = new Semaphore(MEMORY_BYTES);
    private final LongSupplier clock;

    /** The clock is monotonic, in nanoseconds. */
    public CopySchedule(LongSupplier clock) {
        this.clock = clock;
    }

    /** The share of one source. */
    public final class Share implements AutoCloseable {
        private final Semaphore ownMemory = new Semaphore(MEMORY_BYTES / 4, true);
        private final Semaphore extraRead = new Semaphore(1);
        private boolean fetching;
        private boolean held;
        private boolean closed;
        private long heldSince;
        private long usedAt;
        private int clientReads;

        /** When the copy last began a read. Its step lasts until it asks for the next. */
        private long stepSince = clock.getAsLong();

        /**
         * Runs a read of this many blocks for which a client waits, once there is memory for it.
         */
        public void forClient(int blocks, Runnable read) throws InterruptedException {
            int bytes = COPIES_IN_MEMORY * (blocks + EXTRA_BLOCKS) * Blocks.SIZE;
            ownMemory.acquire(bytes);
            try {
                Runnable release = acquireMemory(bytes);
                countClientReads(1);
                try {
                    read.run();
                } finally {
                    countClientReads(-1);
                    release.run();
                }
            } finally {
                ownMemory.release(bytes);
            }
        }

        /**
         * Sources that hang may hold all memory, so each can have one read in a second amount of
         * the same size. Returns the action that frees it.
         */
        private Runnable acquireMemory(int bytes) throws InterruptedException {
            while (!memory.tryAcquire(bytes, LONGEST_YIELD.toNanos(), TimeUnit.NANOSECONDS)) {
                if (extraRead.tryAcquire()) {
                    if (extraMemory.tryAcquire(bytes)) {
                        return () -> {
                            extraMemory.release(bytes);
                            extraRead.release();
                        };
                    }
                    extraRead.release();
                }
            }
            return () -> memory.release(bytes);
        }

        /** Runs a read of the background copy in its turn. */
        public void forCopy(Runnable read) throws InterruptedException {
            if (!keep()) {
                slots.acquire();
                acquired();
            }
            try {
                yieldToClients();
                read.run();
            } finally {
                fetched();
            }
        }

        private synchronized void countClientReads(int change) {
            clientReads += change;
            if (clientReads == 0) {
                notifyAll();
            }
        }

        private synchronized void yieldToClients() throws InterruptedException {
            long nanos =
                    Math.min(
                            (clock.getAsLong() - stepSince) / YIELD_DIVISOR,
                            LONGEST_YIELD.toNanos());
            if (clientReads > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, nanos);
            }
            stepSince = clock.getAsLong();
        }

        private synchronized void fetched() {
            fetching = false;
            usedAt = clock.getAsLong();
        }

        private synchronized boolean keep() {
            fetching = true;
            usedAt = clock.getAsLong();
            if (usedAt - heldSince > TURN.toNanos() && slots.hasQueuedThreads()) {
                release();
            }
            return held;
        }

        private synchronized void acquired() {
            if (held || closed) {
                slots.release();
            } else {
                held = true;
                heldSince = clock.getAsLong();
                usedAt = heldSince;
            }
        }

        /**
         * Gives up the turn if the copy is idle or its source hangs. Call it about every second.
         */
        public synchronized void tick() {
            if (clock.getAsLong() - usedAt > (fetching ? TURN : IDLE).toNanos()) {
                release();
            }
        }

        private void release() {
            if (held) {
                held = false;
                slots.release();
            }
        }

        @Override
        public synchronized void close() {
            closed = true;
            release();
        }
    }

    /** Returns the share of another source. */
    public Share newShare() {
        return new Share();
    }
}
