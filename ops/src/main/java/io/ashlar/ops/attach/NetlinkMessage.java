package io.ashlar.ops.attach;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** A message on a generic netlink socket. */
sealed interface NetlinkMessage {

    /** NLMSG_ERROR, the type of the acknowledgement that ends a request. */
    int ERROR = 2;

    /** The size of the netlink header. */
    int HEADER_BYTES = 16;

    /** The size of the generic netlink header, which follows the netlink header. */
    int GENERIC_BYTES = 4;

    /** NLM_F_REQUEST and NLM_F_ACK. Replies may precede the acknowledgement. */
    int REQUEST_WITH_ACK = 1 | 4;

    /**
     * The acknowledgement that ends a request.
     *
     * @param sequence the request's sequence number
     * @param error 0, or a negative error number
     */
    record Ack(int sequence, int error) implements NetlinkMessage {}

    /** A placeholder for notifications that were dropped because the receive buffer was full. */
    record Lost() implements NetlinkMessage {}

    /**
     * A request, reply or notification.
     *
     * @param sequence the request's sequence number; 0 for a notification
     * @param family the id that the kernel assigned to the family
     * @param command a command of the family
     * @param attributes the command's arguments
     */
    record Generic(int sequence, int family, int command, Attributes attributes)
            implements NetlinkMessage {

        /** The wire form of a request. */
        byte[] request() {
            byte[] body = attributes.bytes();
            return ByteBuffer.allocate(HEADER_BYTES + GENERIC_BYTES + body.length)
                    .order(ByteOrder.nativeOrder())
                    .putInt(HEADER_BYTES + GENERIC_BYTES + body.length)
                    .putShort((short) family)
                    .putShort((short) REQUEST_WITH_ACK)
                    .putInt(sequence)
                    .putInt(0) // port id; the kernel knows the sender
                    .put((byte) command)
                    .put((byte) 1) // the version of the family
                    .putShort((short) 0)
                    .put(body)
                    .array();
        }
    }

    /**
     * Parses the result of one recv call.
     *
     * @throws IllegalArgumentException if a length is invalid
     */
    static List<NetlinkMessage> parse(ByteBuffer in) {
        in.order(ByteOrder.nativeOrder());
        List<NetlinkMessage> messages = new ArrayList<>();
        while (in.remaining() >= HEADER_BYTES) {
            int start = in.position();
            int length = in.getInt(start);
            int body = length - HEADER_BYTES;
            if (body < GENERIC_BYTES || length > in.remaining()) {
                throw new IllegalArgumentException(
                        "invalid netlink message length of " + length + " bytes");
            }
            int type = Short.toUnsignedInt(in.getShort(start + 4));
            int sequence = in.getInt(start + 8);
            ByteBuffer content = in.slice(start + HEADER_BYTES, body).order(in.order());
            messages.add(
                    type == ERROR
                            ? new Ack(sequence, content.getInt())
                            : generic(sequence, type, content));
            in.position(Math.min(in.limit(), start + ((length + 3) & ~3)));
        }
        return messages;
    }

    private static Generic generic(int sequence, int family, ByteBuffer content) {
        int command = Byte.toUnsignedInt(content.get());
        ByteBuffer attributes = content.position(GENERIC_BYTES).slice().order(content.order());
        return new Generic(sequence, family, command, Attributes.parse(attributes));
    }
}
