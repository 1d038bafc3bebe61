package io.ashlar.dataplane.volume;

import io.ashlar.common.error.ErrorCode;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A volume that a client has open on this server. All calls and replies run on {@link #loop()}.
 * Offsets and lengths are in bytes and need no alignment. The caller, a front end such as the NBD
 * server, must check that they are within the volume. A length is at least 1 and, for reads and
 * writes, at most {@link #MAX_REQUEST_BYTES}.
 *
 * <p>A write is acknowledged once it is on every mirror of the in-sync set. Unflushed data survives
 * the crash of any process, but not a power failure of all the mirrors' machines. With {@code fua},
 * the request is also flushed before it is acknowledged.
 */
public interface AttachedVolume {

    /** The longest read or write, 32 MiB. */
    int MAX_REQUEST_BYTES = 32 << 20;

    /** Returns the name and size of the volume. */
    ExportInfo info();

    /** Returns the event loop that owns the volume. Its client connections run on the same loop. */
    EventLoop loop();

    /** Reads a range. */
    void read(long offset, int length, Reply<byte[]> reply);

    /** Writes a range. Takes ownership of the array. */
    void write(long offset, byte[] data, boolean fua, Reply<Done> reply);

    /** Zeros a range. {@code mayTrim} allows it to be deallocated. */
    void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply);

    /** Deallocates a range. It reads as zeros afterwards, including partial blocks. */
    void trim(long offset, long length, boolean fua, Reply<Done> reply);

    /** Makes every write that was acknowledged before, on any connection, durable (P4). */
    void flush(Reply<Done> reply);

    /**
     * Flushes for a client that is leaving and cannot be told of an error. If the client is due a
     * report of lost writes, this fails, and the report stays due.
     */
    default void finalFlush(Reply<Done> reply) {
        flush(reply);
    }

    /**
     * Declares that the client has written nothing before this attachment, so that no earlier loss
     * is reported to it (P5).
     */
    default void declareNew() {}

    /**
     * Tells a new attachment that the metadata counts this many losses, all of them reported. The
     * coordinator may not know that yet.
     */
    default void lossesReported(long losses) {}

    /**
     * Sets the action for when the client is known to need no further report of this many losses.
     */
    default void onLossesTold(LongConsumer action) {}

    /**
     * Returns the block status of a range. The runs begin at the start of the range, but may not
     * reach its end. Adjacent runs differ in kind.
     */
    void allocation(long offset, long length, Reply<List<Allocation>> reply);

    /**
     * Returns the parts of a range that changed since an earlier snapshot, in the form of {@link
     * #allocation}. Changed parts are {@code DATA}, or {@code ZERO} if they now read as zeros.
     * Unchanged parts are {@code HOLE}.
     *
     * @param since an earlier snapshot's name, or a {@link SnapshotMark}
     */
    default void changes(String since, long offset, long length, Reply<List<Allocation>> reply) {
        reply.failed(ErrorCode.INVALID, "'" + info().name() + "' is not a snapshot");
    }

    /**
     * Announces a new client, which may have abandoned requests on another server. Replies once
     * each of those requests has either been executed or can no longer be executed, so that none
     * takes effect after the client's new requests.
     */
    default void arrive(Reply<Done> reply) {
        reply.done(Done.DONE);
    }

    /**
     * Announces a new path of a multipath host, instead of {@link #arrive(Reply)}. The host must
     * not be able to send requests on the path before the reply, and the path has been told its
     * state by then. From now on, a change takes effect only while the path holds the host's claim.
     * A change that has lost the claim fails with {@code FENCED}, and the host should repeat it.
     *
     * <p>The default suits an export that accepts no changes. A wrapper must delegate this call.
     */
    default void arrive(HostPath path, Reply<Done> reply) {
        path.changed(HostPath.State.OPTIMIZED);
        arrive(reply);
    }

    /**
     * Registers a callback that checks whether the client is still connected. It runs on the loop,
     * for example when another client attaches. If the client has disconnected, the callback must
     * detach before it returns, and must submit none of the client's remaining requests.
     */
    default void onRollCall(Runnable look) {}

    /**
     * Registers a callback that controls when unanswered requests are resent after a failover. The
     * callback receives the resend as a task. It must run that task, on the loop, once it knows
     * that the client is still waiting for the replies.
     */
    default void onResend(Consumer<Runnable> gate) {}

    /**
     * Registers a callback that runs, on the loop, whenever a request starts to wait because the
     * volume has too few copies. The wait has no time limit, and ends with a {@linkplain #onResend
     * resend}.
     */
    default void onWritesWait(Runnable action) {}

    /**
     * Registers a throttle callback. Whenever the volume reaches its rate limit, it is called on
     * the loop with the nanoseconds to wait before the next request. An attachment without this
     * callback is not limited.
     */
    default void onRest(LongConsumer action) {}

    /**
     * Registers a callback that runs once, on the loop, when this attachment can no longer be
     * served. Unanswered requests get no reply, and the client must attach again.
     */
    void onLost(Runnable action);

    /**
     * Signals that the client will send no more requests. The client may still be waiting for
     * replies, but it may also have resent its requests to another server. From now on, if the
     * route to the coordinator breaks, the attachment is therefore lost and does not fail over.
     */
    default void leaving() {}

    /** Ends the attachment. Replies to requests in flight may still arrive. */
    void detach();
}
