package io.ashlar.ops.nvmeclient;

import static io.ashlar.ops.nvmeclient.Fields.require;
import static io.ashlar.ops.nvmeclient.Fields.u8;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Splits a controller's byte stream into PDUs, and checks their lengths and digests. It copies data
 * straight to its destination. It does no I/O, and must not be used after it has thrown.
 */
final class PduReader {

    /** Receives the PDUs. A header is valid only during the call. */
    interface Listener {

        /** Returns the space for a C2HData PDU's data, which has exactly the given length. */
        ByteBuffer destination(ByteBuffer header, int length);

        /** Reports a complete PDU. Of a termination request, only the header is read. */
        void received(ByteBuffer header);
    }

    private enum Part {
        COMMON_HEADER,
        HEADER,
        DATA,
        DATA_DIGEST
    }

    /** The data offset is one byte, so no header is longer. */
    private final ByteBuffer header = Fields.of(new byte[256]).limit(Pdu.COMMON_BYTES);

    private final ByteBuffer dataDigest = Fields.of(new byte[Pdu.DIGEST_BYTES]);
    private final CRC32C crc = new CRC32C();
    private final boolean digests;
    private final Listener listener;
    private Part part = Part.COMMON_HEADER;
    private ByteBuffer filling = header;
    private int dataBytes;

    PduReader(boolean digests, Listener listener) {
        this.digests = digests;
        this.listener = listener;
    }

    /** Consumes all of the input. Throws a {@code StorageException} if it is malformed. */
    void read(ByteBuf input) {
        while (input.isReadable()) {
            int count = Math.min(input.readableBytes(), filling.remaining());
            input.readBytes(filling.slice(filling.position(), count));
            if (digests && part == Part.DATA) {
                crc.update(filling.slice(filling.position(), count));
            }
            if (!filling.position(filling.position() + count).hasRemaining()) {
                switch (part) {
                    case COMMON_HEADER -> commonHeaderRead();
                    case HEADER -> headerRead();
                    case DATA -> dataRead();
                    case DATA_DIGEST -> dataDigestRead();
                }
            }
        }
    }

    private boolean hasHeaderDigest() {
        int type = u8(header, 0);
        return digests && type != Pdu.IC_RESPONSE && type != Pdu.C2H_TERMINATE;
    }

    private void commonHeaderRead() {
        int type = u8(header, 0);
        int length = type == Pdu.IC_RESPONSE ? Pdu.IC_BYTES : Pdu.HEADER_BYTES;
        require(u8(header, 2) == length, "a PDU has a wrong header length");
        boolean hasData = type == Pdu.C2H_DATA;
        int flags =
                (hasHeaderDigest() ? Pdu.HEADER_DIGEST : 0)
                        | (digests && hasData ? Pdu.DATA_DIGEST : 0);
        require(
                (u8(header, 1) & (Pdu.HEADER_DIGEST | Pdu.DATA_DIGEST)) == flags,
                "a PDU's digest flags differ from the negotiated ones");
        int end = length + (hasHeaderDigest() ? Pdu.DIGEST_BYTES : 0);
        dataBytes = 0;
        if (hasData) {
            require(u8(header, 3) >= end, "a PDU's data begins within its header");
            end = u8(header, 3);
            dataBytes = header.getInt(4) - end - (digests ? Pdu.DIGEST_BYTES : 0);
            require(dataBytes > 0, "a data PDU has no data");
        } else if (type != Pdu.C2H_TERMINATE) {
            require(header.getInt(4) == end, "a PDU has a wrong length");
        }
        header.limit(end);
        part = Part.HEADER;
    }

    private void headerRead() {
        if (hasHeaderDigest()) {
            crc.reset();
            crc.update(header.slice(0, Pdu.HEADER_BYTES));
            require(
                    header.getInt(Pdu.HEADER_BYTES) == (int) crc.getValue(),
                    "a header digest is wrong");
        }
        if (dataBytes == 0) {
            finish();
        } else {
            crc.reset();
            filling = listener.destination(header, dataBytes);
            part = Part.DATA;
        }
    }

    private void dataRead() {
        if (digests) {
            filling = dataDigest.clear();
            part = Part.DATA_DIGEST;
        } else {
            finish();
        }
    }

    private void dataDigestRead() {
        require(dataDigest.getInt(0) == (int) crc.getValue(), "a data digest is wrong");
        finish();
    }

    private void finish() {
        listener.received(header);
        filling = header.position(0).limit(Pdu.COMMON_BYTES);
        part = Part.COMMON_HEADER;
    }
}
