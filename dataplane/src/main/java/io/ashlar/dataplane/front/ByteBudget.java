package io.ashlar.dataplane.front;

import com.codahale.metrics.Counter;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the payload bytes that all clients of a server hold in memory together. The limit is
 * server-wide because all event loops share one heap. Each loop's {@link BytePool} takes bytes from
 * this budget, and waits in FIFO order when too few are free. Thread-safe and lock-free.
 *
 * <p>Two further amounts keep clients going when the budget is exhausted, for example by stalled
 * clients:
 *
 * <ul>
 *   <li>Each connection has a small private allowance, which is enough for short requests.
 *   <li>All connections share a reserve, called the spare share. A connection that holds no more
 *       than its private allowance may use the reserve for one request at a time. A request gets at
 *       most half of what is left of the reserve, so the reserve never runs out completely.
 * </ul>
 *
 * <p>Writes to a volume with too few copies wait without a time limit. Their bytes therefore move
 * to a separate waiting share of twice the capacity.
 */
public final class ByteBudget {

    private final long capacity;
    private final long ownBytes;
    private final long spareBytes;
    private final Counter held;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong spareUsed = new AtomicLong();
    private final AtomicLong waitingUsed = new AtomicLong();
    private final List<BytePool> pools = new CopyOnWriteArrayList<>();
    private final ConcurrentLinkedQueue<BytePool> waiters = new ConcurrentLinkedQueue<>();

    /**
     * Creates a budget of {@code capacity} bytes. A single request may exceed the capacity if no
     * other request holds bytes.
     *
     * @param ownBytes the private allowance of each connection
     * @param spareBytes the size of the spare share, in addition to the capacity
     * @param held the metric that counts all held bytes
     */
    public ByteBudget(long capacity, long ownBytes, long spareBytes, Counter held) {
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

    /** Releases bytes back to the spare share. */
    void giveSpare(long bytes) {
        spareUsed.addAndGet(-bytes);
        wakeSpareWaiter();
    }

    /** Takes bytes from the waiting share for requests that were already admitted. */
    boolean takeWaiting(long bytes) {
        return takeWaiting(bytes, 2 * capacity);
    }

    /**
     * Takes bytes from the waiting share for a new request. It may use only the first half, so that
     * the rest remains for connections whose writes start to wait later.
     */
    public boolean takeWaitingForNew(long bytes) {
        return takeWaiting(bytes, capacity);
    }

    private boolean takeWaiting(long bytes, long limit) {
        long before = waitingUsed.getAndUpdate(now -> now + bytes <= limit ? now + bytes : now);
        if (before + bytes > limit) {
            return false;
        }
        count(bytes);
        return true;
    }

    /** Releases bytes back to the waiting share. */
    public void giveWaiting(long bytes) {
        waitingUsed.addAndGet(-bytes);
        count(-bytes);
    }

    /** Wakes all waiting pools, because the spare share is not granted in queue order. */
    void wakeSpareWaiter() {
        waiters.forEach(BytePool::wakeSpareWaiterSoon);
    }

    /** Releases bytes back to the budget. */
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

    /**
     * If any pool is waiting, makes every loop drop its stalled connections. Call it several times
     * per {@code stallNanos}; each loop checks at most four times in that period.
     */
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
