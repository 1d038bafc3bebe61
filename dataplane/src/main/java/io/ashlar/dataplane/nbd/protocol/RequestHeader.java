package io.ashlar.dataplane.nbd.protocol;

/**
 * A request header as received, before validation.
 *
 * @param flags the command flags, 16 bits
 * @param type the command number, 16 bits
 * @param cookie the value to return with the reply
 * @param offset the unsigned byte offset in the export
 * @param length the unsigned length in bytes of the payload if the request has one, and otherwise
 *     of the affected range
 */
public record RequestHeader(int flags, int type, long cookie, long offset, long length) {

    public boolean is(Command command) {
        return type == command.number();
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /**
     * Returns the number of bytes after the header, unsigned. With extended headers a client must
     * set PAYLOAD_LEN, but qemu (at least 8.2 to 10.0) omits it on writes.
     */
    public long payloadBytes(Dialect dialect) {
        boolean said = dialect == Dialect.EXTENDED && has(Command.PAYLOAD_LEN);
        return said || is(Command.WRITE) ? length : 0;
    }
}
