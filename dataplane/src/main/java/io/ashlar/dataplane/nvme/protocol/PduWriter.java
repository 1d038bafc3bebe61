package io.ashlar.dataplane.nvme.protocol;

import static io.ashlar.dataplane.nvme.protocol.PduFormat.COMMAND_ID_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.CONTROLLER_DATA;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.DATA_OFFSET_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.DIGEST_BYTES;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.FLAGS_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.HEADER_BYTES;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.HEADER_DIGEST;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.HEADER_LENGTH_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.IC_BYTES;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.IC_RESPONSE;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.LAST_PDU;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.LENGTH_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.READY_TO_TRANSFER;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.RESPONSE;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.TAG_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.TRANSFER_LENGTH_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.TYPE_AT;

import java.util.List;

/** Encodes the PDUs that a controller sends on one connection. */
final class PduWriter {

    private final Framing framing;

    PduWriter(Framing framing) {
        this.framing = framing;
    }

    /** Returns the answer to ICReq, which grants the digests that the host asked for. */
    byte[] initialized() {
        return new Fields(IC_BYTES)
                .u8(TYPE_AT, IC_RESPONSE)
                .u8(HEADER_LENGTH_AT, IC_BYTES)
                .u32(LENGTH_AT, IC_BYTES)
                .u8(11, framing.digestFlags())
                .u32(12, Capabilities.TRANSFER_BYTES) // MAXH2CDATA
                .bytes();
    }

    /** Returns a request for all data of a command (R2T). */
    byte[] readyToTransfer(int commandId, int tag, int length) {
        return sealed(
                withoutData(READY_TO_TRANSFER)
                        .u16(COMMAND_ID_AT, commandId)
                        .u16(TAG_AT, tag)
                        .u32(TRANSFER_LENGTH_AT, length));
    }

    /** Returns a completion's PDUs, as arrays to be sent in order. The data is not copied. */
    List<byte[]> completion(
            int commandId, Completion completion, int queueId, int queueHead, boolean retryDelays) {
        byte[] response =
                sealed(
                        withoutData(RESPONSE)
                                .u64(8, completion.result())
                                .u16(16, queueHead)
                                .u16(18, queueId)
                                .u16(20, commandId)
                                .u16(22, completion.status().field(retryDelays)));
        byte[] data = completion.data();
        if (data.length == 0) {
            return List.of(response);
        }
        byte[] header = dataHeader(commandId, data.length);
        if (!framing.dataDigest()) {
            return List.of(header, data, response);
        }
        Fields digest = new Fields(DIGEST_BYTES).u32(0, PduFormat.digest(data, 0, data.length));
        return List.of(header, data, digest.bytes(), response);
    }

    private byte[] dataHeader(int commandId, int length) {
        int offset =
                Math.ceilDiv(HEADER_BYTES + framing.headerDigestBytes(), framing.alignment())
                        * framing.alignment();
        return sealed(
                new Fields(offset)
                        .u8(TYPE_AT, CONTROLLER_DATA)
                        .u8(FLAGS_AT, framing.digestFlags() | LAST_PDU)
                        .u8(HEADER_LENGTH_AT, HEADER_BYTES)
                        .u8(DATA_OFFSET_AT, offset)
                        .u32(LENGTH_AT, (long) offset + length + framing.dataDigestBytes())
                        .u16(COMMAND_ID_AT, commandId)
                        .u32(TRANSFER_LENGTH_AT, length));
    }

    private Fields withoutData(int type) {
        int length = HEADER_BYTES + framing.headerDigestBytes();
        return new Fields(length)
                .u8(TYPE_AT, type)
                .u8(FLAGS_AT, framing.digestFlags() & HEADER_DIGEST)
                .u8(HEADER_LENGTH_AT, HEADER_BYTES)
                .u32(LENGTH_AT, length);
    }

    private byte[] sealed(Fields header) {
        if (framing.headerDigest()) {
            header.u32(HEADER_BYTES, PduFormat.digest(header.bytes(), 0, HEADER_BYTES));
        }
        return header.bytes();
    }
}
