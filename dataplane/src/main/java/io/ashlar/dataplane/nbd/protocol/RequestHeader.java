package io.ashlar.dataplane.nbd.protocol;

/**
 * A request as it came off the wire.
 *
 * @param flags command flags, 16 bits
 * @param type command number, 16 bits
 * @param cookie returned with the reply
 * @param offset bytes, unsigned
 * @param length bytes, unsigned; of the payload if there is one, else of the effect
 */
public record RequestHeader(int flags, int type, long cookie, long offset, long length) {

    public boolean is(Command command) {
        return type == command.number();
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /**
     * Bytes that follow the header, unsigned. With extended headers the client has to say that
     * there are some, but qemu (8.2 to 10.0 at least) does not when it writes.
     */
    public long payloadBytes(Dialect dialect) {
        boolean said = dialect == Dialect.EXTENDED && has(Command.PAYLOAD_LEN);
        return said || is(Command.WRITE) ? length : 0;
    }
}
