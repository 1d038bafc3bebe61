package io.ashlar.dataplane.nbd;

import com.codahale.metrics.Counter;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the payload bytes that all clients of a server hold together, because all event loops
 * share one heap. Each loop's {@link BytePool} takes bytes from it, and waits in FIFO order when
 * too few are free. Each connection also has a small private allowance, so that short requests
 * proceed when the budget is exhausted. Thread-safe and lock-free.
 *
 * <p>A spare share serves one request at a time of each connection that holds no other shared
 * bytes. Clients that read their replies thus make progress while stalled clients fill the budget.
 * A request gets at most half of the remaining spare share, so some is always left.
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
     * Creates a budget of {@code capacity} bytes, which a single request may exceed if nothing else
     * is held.
     *
     * @param ownBytes the private allowance of each connection
     * @param spareBytes the size of the spare share, in addition to the capacity
     * @param held counts all held bytes
     */
    ByteBudget(long capacity, long ownBytes, long spareBytes, Counter held) {
        this.capacity = capacity;
        this.ownBytes = ownBytes;
        this.spareBytes = spareBytes;
        this.held = held;
    }

    /** Registers the pool of a loop. */
    void enter(BytePool pool) {
        pools.add(pool);
    }

    /** Returns how many of {@code more} bytes exceed the private allowance of a connection. */
    long shared(long holds, long more) {
        return Math.max(0, holds + more - ownBytes) - Math.max(0, holds - ownBytes);
    }

    /** Adjusts the metric of held bytes, shared or private. */
    void count(long bytes) {
        held.inc(bytes);
    }

    /** Takes bytes. If they are not free, {@code pool} is queued and woken later. */
    boolean take(BytePool pool, long bytes) {
        if (tryTake(pool, bytes)) {
            return true;
        }
        if (!waiters.contains(pool)) {
            waiters.add(pool);
        }
        return tryTake(pool, bytes); // bytes returned before it was queued woke no pool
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

    /** Takes bytes from the spare share, if twice as many are free. */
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

    /** Wakes all waiting pools, because the spare share is not granted in queue order. */
    void wakeSpareWaiter() {
        waiters.forEach(BytePool::wakeSpareWaiterSoon);
    }

    /** Returns bytes. */
    void give(long bytes) {
        used.addAndGet(-bytes);
        wakeFirst();
    }

    /** Dequeues a pool that has received its bytes, or has no waiting connection. */
    void forget(BytePool pool) {
        if (waiters.remove(pool)) {
            wakeFirst();
        }
    }

    /** If any pool is waiting, makes every loop drop its stalled connections. */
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
