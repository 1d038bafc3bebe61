package io.ashlar.ops.attach;

/** A blocking byte stream to and from a server. */
interface Wire {

    /** Sends all bytes. */
    void send(byte[] bytes);

    /** Reads exactly {@code count} bytes, and consumes none beyond them. */
    byte[] receive(int count);
}
