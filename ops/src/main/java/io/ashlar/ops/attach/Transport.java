package io.ashlar.ops.attach;

import java.nio.ByteBuffer;

/**
 * A blocking byte stream to and from a server, for heap buffers and its own. One thread may send
 * while another receives. Failures, including the end of the stream, are {@code UNAVAILABLE}.
 */
interface Transport extends AutoCloseable {

    /** Sends all remaining bytes of the buffers. */
    void sendAll(ByteBuffer... buffers);

    /** Receives at least one byte. */
    void receiveSome(ByteBuffer into);

    /** Returns a buffer that this transport uses with the fewest copies, until it is closed. */
    default ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes);
    }

    /** Fills the buffer. */
    default void receiveAll(ByteBuffer into) {
        while (into.hasRemaining()) {
            receiveSome(into);
        }
    }

    default void send(byte[] bytes) {
        sendAll(ByteBuffer.wrap(bytes));
    }

    /** Reads exactly {@code count} bytes, and consumes none beyond them. */
    default byte[] receive(int count) {
        byte[] bytes = new byte[count];
        receiveAll(ByteBuffer.wrap(bytes));
        return bytes;
    }

    @Override
    void close();
}
