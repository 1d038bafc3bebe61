package io.ashlar.dataplane.nbd;

import com.codahale.metrics.Counter;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The payload bytes that all clients of a server may hold together: the heap is one, however many
 * event loops there are. The {@link BytePool} of a loop takes from it for its connections; pools
 * that find too little wait in line. The first few bytes of every connection are its own, so that
 * short requests go on while others sit on all the rest. Thread-safe, without locks.
 *
 * <p>A spare share is for one request at a time of each connection that holds nothing else: who
 * takes its answers is served from it while others, who do not, fill the rest. No request gets more
 * than half of what is left of it, so that many of them still leave something.
 */
final class ByteBudget {

    private final long capacity;
    private final long ownBytes;
    private final long spareBytes;
    private final Counter held;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong spareUsed = new AtomicLong();
    private final List<BytePool> pools = new CopyOnWriteArrayList<>();
    private final ConcurrentLinkedQueue<BytePool> waiters = new ConcurrentLinkedQueue<>();

    /**
     * Grants {@code capacity} bytes, and any single request when nothing else is granted.
     *
     * @param ownBytes that each connection may hold without asking
     * @param spareBytes besides, for those who hold nothing else
     * @param held counts all of them
     */
    ByteBudget(long capacity, long ownBytes, long spareBytes, Counter held) {
        this.capacity = capacity;
        this.ownBytes = ownBytes;
        this.spareBytes = spareBytes;
        this.held = held;
    }

    /** A loop has a pool. */
    void enter(BytePool pool) {
        pools.add(pool);
    }

    /** What has to be asked for so that a connection may hold this much more than it does. */
    long shared(long holds, long more) {
        return Math.max(0, holds + more - ownBytes) - Math.max(0, holds - ownBytes);
    }

    /** So many bytes more, or less, are held, shared ones and others. */
    void count(long bytes) {
        held.inc(bytes);
    }

    /** Takes bytes; if they are not free, {@code pool} is woken when its turn has come. */
    boolean take(BytePool pool, long bytes) {
        if (tryTake(pool, bytes)) {
            return true;
        }
        if (!waiters.contains(pool)) {
            waiters.add(pool);
        }
        return tryTake(pool, bytes); // what was given back before it stood in line woke nobody
    }

    private boolean tryTake(BytePool pool, long bytes) {
        BytePool first = waiters.peek();
        if (first != null && first != pool) {
            return false;
        }
        long before = used.get();
        while (before == 0 || before + bytes <= capacity) {
            if (used.compareAndSet(before, before + bytes)) {
                forget(pool);
                return true;
            }
            before = used.get();
        }
        return false;
    }

    /** Takes bytes of the spare share, if it has twice as many. */
    boolean takeSpare(long bytes) {
        long before = spareUsed.get();
        while (2 * bytes <= spareBytes - before) {
            if (spareUsed.compareAndSet(before, before + bytes)) {
                return true;
            }
            before = spareUsed.get();
        }
        return false;
    }

    /** Returns bytes of the spare share. */
    void giveSpare(long bytes) {
        spareUsed.addAndGet(-bytes);
        wakeSpareWaiter();
    }

    /** Who may take of the spare share need not be the first in line. */
    void wakeSpareWaiter() {
        waiters.forEach(BytePool::wakeSpareWaiterSoon);
    }

    /** Returns bytes. */
    void give(long bytes) {
        used.addAndGet(-bytes);
        wakeFirst();
    }

    /** No connection of the pool waits any more, or one has got its bytes. */
    void forget(BytePool pool) {
        if (waiters.remove(pool)) {
            wakeFirst();
        }
    }

    /** Has every loop look for those who sit on their bytes, if any loop waits for some. */
    void dropStalled(long nowNanos, long stallNanos) {
        if (!waiters.isEmpty()) {
            pools.forEach(pool -> pool.dropStalledSoon(nowNanos, stallNanos));
        }
    }

    private void wakeFirst() {
        BytePool first = waiters.peek();
        if (first != null) {
            first.wakeSoon();
        }
    }
}
