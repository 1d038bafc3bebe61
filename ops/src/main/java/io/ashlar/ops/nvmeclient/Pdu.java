package io.ashlar.ops.nvmeclient;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The constants of NVMe/TCP's protocol data units, and the encoding of those that a host sends.
 *
 * @param alignment the multiple of bytes at which the controller wants data to begin
 */
record Pdu(boolean digests, int alignment) {

    static final int IC_REQUEST = 0;
    static final int IC_RESPONSE = 1;
    static final int C2H_TERMINATE = 3;
    static final int CAPSULE_COMMAND = 4;
    static final int CAPSULE_RESPONSE = 5;
    static final int H2C_DATA = 6;
    static final int C2H_DATA = 7;
    static final int R2T = 9;

    static final int HEADER_DIGEST = 1;
    static final int DATA_DIGEST = 2;
    static final int LAST = 4;
    static final int SUCCESS = 8;

    static final int COMMON_BYTES = 8;
    static final int DIGEST_BYTES = 4;
    static final int IC_BYTES = 128;

    /** The header length of all PDUs other than ICReq, ICResp and command capsules. */
    static final int HEADER_BYTES = 24;

    /** Requests no alignment, and one R2T per command at a time. */
    static byte[] initialize(boolean digests) {
        return Fields.of(new byte[IC_BYTES])
                .put(0, (byte) IC_REQUEST)
                .put(2, (byte) IC_BYTES)
                .putInt(4, IC_BYTES)
                .put(11, (byte) (digests ? HEADER_DIGEST | DATA_DIGEST : 0))
                .array();
    }

    void capsule(ByteBuf out, Command command, int dataBytes) {
        encode(out, CAPSULE_COMMAND, 0, command.entry, command.toController, 0, dataBytes);
    }

    void data(ByteBuf out, Command command, int tag, int offset, int length, boolean last) {
        ByteBuffer fields =
                Fields.of(new byte[HEADER_BYTES - COMMON_BYTES])
                        .putShort(command.entry.getShort(2))
                        .putShort((short) tag)
                        .putInt(offset)
                        .putInt(length);
        encode(
                out,
                H2C_DATA,
                last ? LAST : 0,
                fields.clear(),
                command.toController,
                offset,
                length);
    }

    private void encode(
            ByteBuf out,
            int type,
            int flags,
            ByteBuffer fields,
            byte[] data,
            int offset,
            int length) {
        int digestBytes = digests ? DIGEST_BYTES : 0;
        int headerBytes = COMMON_BYTES + fields.remaining();
        int headerEnd = headerBytes + digestBytes;
        int dataOffset = length == 0 ? 0 : Math.ceilDiv(headerEnd, alignment) * alignment;
        int total = length == 0 ? headerEnd : dataOffset + length + digestBytes;
        int digestFlags = length == 0 ? HEADER_DIGEST : HEADER_DIGEST | DATA_DIGEST;
        int start = out.ensureWritable(total).writerIndex();
        out.writeByte(type)
                .writeByte(digests ? flags | digestFlags : flags)
                .writeByte(headerBytes)
                .writeByte(dataOffset)
                .writeIntLE(total)
                .writeBytes(fields.duplicate());
        appendDigest(out, start);
        if (length > 0) {
            out.writeZero(dataOffset - headerEnd).writeBytes(data, offset, length);
            appendDigest(out, start + dataOffset);
        }
    }

    private void appendDigest(ByteBuf out, int from) {
        if (digests) {
            CRC32C crc = new CRC32C();
            crc.update(out.nioBuffer(from, out.writerIndex() - from));
            out.writeIntLE((int) crc.getValue());
        }
    }
}
