package io.ashlar.dataplane.nbd;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Bytes received and not yet consumed, in order; owns the buffers. Passes from the handshake to the
 * transmission phase, so that nothing a hasty client sent is lost.
 */
final class InputBuffer {

    private final ArrayDeque<ByteBuf> buffers = new ArrayDeque<>();

    /** Takes over a buffer. */
    void add(ByteBuf buffer) {
        buffers.add(buffer);
    }

    /** Whether all is consumed; releases what is. */
    boolean isEmpty() {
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

    /** How many are not consumed. */
    long bytes() {
        return buffers.stream().mapToLong(ByteBuf::readableBytes).sum();
    }

    /** The first bytes; only when not {@link #isEmpty()}. */
    ByteBuf first() {
        return buffers.getFirst();
    }

    /** Shows everything, and consumes nothing. */
    void peek(Consumer<ByteBuf> reader) {
        buffers.forEach(buffer -> reader.accept(buffer.duplicate()));
    }

    /** Drops everything. */
    void release() {
        buffers.forEach(ByteBuf::release);
        buffers.clear();
    }
}
