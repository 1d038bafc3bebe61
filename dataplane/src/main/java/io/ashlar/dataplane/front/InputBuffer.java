package io.ashlar.dataplane.front;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * A queue of received bytes that are not yet consumed; it owns the buffers. It is passed from the
 * handshake to the transmission phase, so that requests which a client sends early are not lost.
 */
public final class InputBuffer {

    private final ArrayDeque<ByteBuf> buffers = new ArrayDeque<>();

    /** Appends a buffer and takes ownership of it. */
    public void add(ByteBuf buffer) {
        buffers.add(buffer);
    }

    /** Releases the consumed buffers, and returns whether none is left. */
    public boolean isEmpty() {
        while (true) {
            ByteBuf first = buffers.peekFirst();
            if (first == null) {
                return true;
            }
            if (first.isReadable()) {
                return false;
            }
            buffers.removeFirst().release();
        }
    }

    /** Returns the number of unconsumed bytes. */
    public long bytes() {
        return buffers.stream().mapToLong(ByteBuf::readableBytes).sum();
    }

    /** Returns the first buffer. Call only if {@link #isEmpty()} is false. */
    public ByteBuf first() {
        return buffers.getFirst();
    }

    /** Passes all bytes to {@code reader} without consuming them. */
    public void peek(Consumer<ByteBuf> reader) {
        buffers.forEach(buffer -> reader.accept(buffer.duplicate()));
    }

    /** Releases all buffers. */
    public void release() {
        buffers.forEach(ByteBuf::release);
        buffers.clear();
    }
}
