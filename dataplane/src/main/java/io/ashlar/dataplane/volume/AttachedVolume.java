package io.ashlar.dataplane.volume;

import io.ashlar.common.error.ErrorCode;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A volume that a client has open on this server. All calls are made on {@link #loop()}, and every
 * reply arrives there. Offsets and lengths are bytes, at any granularity, within the size (the
 * front end checks); a length is at least 1 and, for read and write, at most {@link
 * #MAX_REQUEST_BYTES}.
 *
 * <p>A reply of {@code done} to a write means that it is on every mirror of the in-sync set. What
 * is not yet flushed survives the crash of any process, not the loss of power of every mirror's
 * machine. {@code fua} adds the flush of this very request.
 */
public interface AttachedVolume {

    /** The longest read or write, 32 MiB. */
    int MAX_REQUEST_BYTES = 32 << 20;

    /** What is attached. */
    ExportInfo info();

    /** The event loop that owns the volume; a connection that serves it lives there too. */
    EventLoop loop();

    /** Reads. */
    void read(long offset, int length, Reply<byte[]> reply);

    /** Writes; the array is given away. */
    void write(long offset, byte[] data, boolean fua, Reply<Done> reply);

    /** Zeros a range; {@code mayTrim} allows the space to be given back. */
    void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply);

    /** Gives the space of a range back; it reads as zeros (partial blocks are zeroed too). */
    void trim(long offset, long length, boolean fua, Reply<Done> reply);

    /** Makes every write that was acknowledged before, on any connection, durable (P4). */
    void flush(Reply<Done> reply);

    /**
     * Which parts of a range hold data; the runs cover it from its start, perhaps not to its end,
     * and adjacent runs differ in kind.
     */
    void allocation(long offset, long length, Reply<List<Allocation>> reply);

    /**
     * Which parts of a range changed since an earlier snapshot: they are {@code DATA}, or {@code
     * ZERO} if they read as zeros now; the others are {@code HOLE}. Else as {@link #allocation}.
     *
     * @param since an earlier snapshot's name, or a {@link SnapshotMark}
     */
    default void changes(String since, long offset, long length, Reply<List<Allocation>> reply) {
        reply.failed(ErrorCode.INVALID, "'" + info().name() + "' is not a snapshot");
    }

    /**
     * The client has come, perhaps from another server that it gave up. Answered when nothing that
     * it had asked for there can take effect after what it asks for here: all of that is executed,
     * or never will be.
     */
    default void arrive(Reply<Done> reply) {
        reply.done(Done.DONE);
    }

    /**
     * Calls {@code look}, on the loop, whenever it has to be known whether the client is still
     * there: if it has left, {@code look} ends the attachment before it returns, and nothing more
     * of what the client had sent is asked for.
     */
    default void onRollCall(Runnable look) {}

    /**
     * Hands {@code gate} each step that asks for the client's requests again. The gate runs it, on
     * the loop, once it knows that the client still waits for them.
     */
    default void onResend(Consumer<Runnable> gate) {}

    /**
     * Calls {@code action}, on the loop, whenever the volume is at its limit, with how many
     * nanoseconds the client has to rest before anything more is asked for. Who does not listen is
     * not limited.
     */
    default void onRest(LongConsumer action) {}

    /**
     * Calls {@code action}, once, on the loop, when this attachment can no longer be served and
     * requests without a reply will get none: the client must attach again.
     */
    void onLost(Runnable action);

    /**
     * The client sends no more. It may wait for what has no answer yet, or have gone elsewhere to
     * ask for it again: an attachment that could ask again on another way is lost instead.
     */
    default void leaving() {}

    /** Ends the attachment; replies still under way may yet arrive. */
    void detach();
}
