package io.ashlar.dataplane.store;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A storage device, which holds the journals and block maps of many mirrors.
 *
 * <p>Requests for one mirror take effect in submission order: a {@code Read} sees all earlier
 * appends, a {@code Sync} makes them durable, and a {@code Persist} takes effect after them. A
 * {@code Sync} also covers the answered appends of all other mirrors, and concurrent syncs share
 * one disk flush.
 *
 * <p>Reply callbacks run on the device's threads. The reply to a read may also run on the caller's
 * thread before {@link #submit} returns. Replies are not ordered between mirrors, or between reads
 * and other requests. The callback must hand each reply to the thread that owns the mirror.
 */
public interface DeviceStore extends AutoCloseable {

    /** Returns the device's id. */
    DeviceId device();

    /** Returns the total capacity in bytes. */
    long capacityBytes();

    /**
     * Returns the free space: the bytes of block data that can still be written, less a margin for
     * writes in flight. Thread-safe.
     */
    long roomBytes();

    /**
     * Returns the free space for one mirror, which excludes what is reserved for others. A failed
     * device returns {@code Long.MAX_VALUE}, even if it was full: the next write must reach it, so
     * that its error removes the mirror from the in-sync set. Thread-safe.
     */
    long roomBytes(MirrorId mirror);

    /** Returns the mirrors as recovery found them when the device was opened. */
    List<StoredMirror> recovered();

    /** Submits a request. Never blocks, and reports I/O failures through the reply. */
    void submit(MirrorId mirror, StoreRequest request, Consumer<StoreAnswer> reply);

    /**
     * Like {@link #submit}, but the device may defer the request until {@link #unplug}, as with
     * plugging in the Linux block layer. Requests that are unplugged together share one write, one
     * sync, and one task on {@code at} for their replies.
     */
    default void submitPlugged(
            MirrorId mirror, StoreRequest request, Executor at, Consumer<StoreAnswer> reply) {
        submit(mirror, request, answer -> at.execute(() -> reply.accept(answer)));
    }

    /** Starts all submitted requests. */
    default void unplug() {}

    /** Starts all submitted requests, possibly on the caller's thread. */
    default void unplug(Lender lender) {
        unplug();
    }

    /**
     * Tells the device whether clients are likely to read from this mirror. If they are not, large
     * writes to the mirror can bypass the page cache. Without this hint the device expects reads,
     * until the mirror has had a long run of large writes without a read. Thread-safe.
     */
    default void expectReads(MirrorId mirror, boolean expected) {}

    /** Answers the requests in flight, syncs, records a clean shutdown and releases the device. */
    @Override
    void close();
}
