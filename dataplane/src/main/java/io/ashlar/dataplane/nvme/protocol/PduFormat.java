package io.ashlar.dataplane.nvme.protocol;

import java.util.zip.CRC32C;

/** The constants of the protocol data units (PDUs) in which NVMe/TCP frames its messages. */
final class PduFormat {

    static final int IC_REQUEST = 0x00;
    static final int IC_RESPONSE = 0x01;
    static final int HOST_TERMINATE = 0x02;
    static final int CONTROLLER_TERMINATE = 0x03;
    static final int COMMAND = 0x04;
    static final int RESPONSE = 0x05;
    static final int HOST_DATA = 0x06;
    static final int CONTROLLER_DATA = 0x07;
    static final int READY_TO_TRANSFER = 0x09;

    static final int HEADER_DIGEST = 1;
    static final int DATA_DIGEST = 2;
    static final int LAST_PDU = 4;

    static final int TYPE_AT = 0;
    static final int FLAGS_AT = 1;
    static final int HEADER_LENGTH_AT = 2;
    static final int DATA_OFFSET_AT = 3;
    static final int LENGTH_AT = 4;

    /** The fields of data and R2T PDUs. */
    static final int COMMAND_ID_AT = 8;

    static final int TAG_AT = 10;
    static final int TRANSFER_OFFSET_AT = 12;
    static final int TRANSFER_LENGTH_AT = 16;

    static final int COMMON_BYTES = 8;
    static final int IC_BYTES = 128;
    static final int COMMAND_BYTES = 72;

    /** The header size of every other PDU. */
    static final int HEADER_BYTES = 24;

    static final int DIGEST_BYTES = 4;

    private PduFormat() {}

    /** Returns the CRC32C of a range. */
    static long digest(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return crc.getValue();
    }
}
