package io.ashlar.ops.source;

import io.ashlar.common.block.Blocks;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the requests to one runner's sources may run. Clients' reads wait only for memory. A
 * background copy does not yield to them, because it has just one request in flight. Only two
 * copies run at a time, so that their read-ahead fits into the cache. The others take turns with
 * them. Thread-safe.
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

    /** A read waits this long for memory before it tries the second amount. */
    private static final Duration MEMORY_TIMEOUT = Duration.ofMillis(500);

    private static final Duration TURN = Duration.ofSeconds(30);

    /** A copy that has asked for nothing for this long loses its turn. */
    private static final Duration IDLE = Duration.ofSeconds(2);

    private final Semaphore slots = new Semaphore(CONCURRENT_COPIES, true);
    private final Semaphore memory = new Semaphore(MEMORY_BYTES, true);
    private final Semaphore extraMemory = new Semaphore(MEMORY_BYTES);

    /** The share of one source. */
    public final class Share implements AutoCloseable {
        private final Semaphore ownMemory = new Semaphore(MEMORY_BYTES / 4, true);
        private final Semaphore extraRead = new Semaphore(1);
        private boolean fetching;
        private boolean held;
        private boolean closed;
        private long heldSince;
        private long usedAt;

        /**
         * Runs a read of this many blocks for which a client waits, once there is memory for it.
         */
        public void forClient(int blocks, Runnable read) throws InterruptedException {
            int bytes = COPIES_IN_MEMORY * (blocks + EXTRA_BLOCKS) * Blocks.SIZE;
            ownMemory.acquire(bytes);
            try {
                Runnable release = acquireMemory(bytes);
                try {
                    read.run();
                } finally {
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
            while (!memory.tryAcquire(bytes, MEMORY_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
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
                read.run();
            } finally {
                fetched();
            }
        }

        private synchronized void fetched() {
            fetching = false;
            usedAt = System.nanoTime();
        }

        private synchronized boolean keep() {
            fetching = true;
            usedAt = System.nanoTime();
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
                heldSince = System.nanoTime();
                usedAt = heldSince;
            }
        }

        /**
         * Gives up the turn if the copy is idle or its source hangs. Call it about every second.
         */
        public synchronized void tick() {
            if (System.nanoTime() - usedAt > (fetching ? TURN : IDLE).toNanos()) {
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
