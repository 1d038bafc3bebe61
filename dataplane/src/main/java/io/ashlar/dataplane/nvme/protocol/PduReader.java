package io.ashlar.dataplane.nvme.protocol;

import static io.ashlar.dataplane.nvme.protocol.PduFormat.COMMAND;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.COMMAND_BYTES;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.COMMAND_ID_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.COMMON_BYTES;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.DATA_DIGEST;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.DATA_OFFSET_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.DIGEST_BYTES;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.FLAGS_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.HEADER_BYTES;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.HEADER_DIGEST;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.HEADER_LENGTH_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.HOST_DATA;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.HOST_TERMINATE;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.IC_BYTES;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.IC_REQUEST;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.LAST_PDU;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.LENGTH_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.TAG_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.TRANSFER_LENGTH_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.TRANSFER_OFFSET_AT;
import static io.ashlar.dataplane.nvme.protocol.PduFormat.TYPE_AT;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Parses the bytes that a host sends on one connection, however they are split. It allocates
 * nothing but the data of one capsule: requested data goes straight into the array that was passed
 * to {@link #expect}. After a {@link Violation} or {@link Pdu.Terminate}, it discards all input.
 */
public final class PduReader {

    private static final byte[] NO_DATA = {};

    /** The data offset is one byte, so a header with its digest and padding is never longer. */
    private static final int MAX_DATA_OFFSET = 255;

    private static final int MAX_ALIGNMENT_CODE = 31;

    private enum Part {
        COMMON_HEADER,
        HEADER,
        PADDING,
        DATA,
        DATA_DIGEST,
        ENDED
    }

    /** The data of one command that the host was asked to send. */
    private static final class Transfer {
        final int commandId;
        final byte[] data;
        int received;
        boolean intact = true;

        Transfer(int commandId, byte[] data) {
            this.commandId = commandId;
            this.data = data;
        }
    }

    private final Fields header = new Fields(MAX_DATA_OFFSET);
    private final Fields dataDigest = new Fields(DIGEST_BYTES);
    private final Map<Integer, Transfer> transfers = new HashMap<>();
    private int lastTag;
    private boolean initialized;
    private Framing framing = Framing.INITIAL;

    /** The part that is being read, and the range of the array that it still has to fill. */
    private Part part = Part.COMMON_HEADER;

    private byte[] target = header.bytes();
    private int at;
    private int end = COMMON_BYTES;

    /** Where the data of the current PDU goes. */
    private byte[] data = NO_DATA;

    private int dataFrom;
    private int dataLength;

    /** Creates the reader of a new connection. */
    public PduReader() {}

    /** Registers the array for a command's data, and returns the tag for its R2T. */
    public int expect(int commandId, byte[] into) {
        do {
            lastTag = (lastTag + 1) & 0xffff;
        } while (transfers.containsKey(lastTag));
        transfers.put(lastTag, new Transfer(commandId, into));
        return lastTag;
    }

    /** Consumes input until a PDU is complete, or returns empty when the input is used up. */
    public Optional<Pdu> next(ByteBuf in) {
        while (part != Part.ENDED) {
            int count = Math.min(end - at, in.readableBytes());
            in.readBytes(target, at, count);
            at += count;
            if (at < end) {
                return Optional.empty();
            }
            Optional<Pdu> found = partComplete();
            if (found.isPresent()) {
                return found;
            }
        }
        in.skipBytes(in.readableBytes());
        return Optional.empty();
    }

    private Optional<Pdu> partComplete() {
        return switch (part) {
            case COMMON_HEADER -> commonHeader();
            case HEADER -> wholeHeader();
            case PADDING -> read(Part.DATA, data, dataFrom, dataFrom + dataLength);
            case DATA ->
                    framing.dataDigest()
                            ? read(Part.DATA_DIGEST, dataDigest.bytes(), 0, DIGEST_BYTES)
                            : complete(true);
            case DATA_DIGEST ->
                    complete(dataDigest.u32(0) == PduFormat.digest(data, dataFrom, dataLength));
            case ENDED -> Optional.empty();
        };
    }

    private Optional<Pdu> read(Part next, byte[] into, int from, int to) {
        part = next;
        target = into;
        at = from;
        end = to;
        return Optional.empty();
    }

    private int type() {
        return header.u8(TYPE_AT);
    }

    private int headerLength() {
        return header.u8(HEADER_LENGTH_AT);
    }

    private boolean hasFlag(int flag) {
        return (header.u8(FLAGS_AT) & flag) != 0;
    }

    private Optional<Pdu> commonHeader() {
        int expected =
                switch (type()) {
                    case IC_REQUEST -> IC_BYTES;
                    case COMMAND -> COMMAND_BYTES;
                    case HOST_DATA, HOST_TERMINATE -> HEADER_BYTES;
                    default -> 0;
                };
        if (expected == 0) {
            return invalid(TYPE_AT, "a PDU has an unknown type");
        }
        if (headerLength() != expected) {
            return invalid(HEADER_LENGTH_AT, "a PDU has the wrong header length");
        }
        if (type() == HOST_TERMINATE) {
            return read(Part.HEADER, header.bytes(), at, expected);
        }
        if (initialized == (type() == IC_REQUEST)) {
            return violation(FatalError.SEQUENCE, 0, "ICReq must be the first PDU, and only that");
        }
        if (hasFlag(HEADER_DIGEST) != framing.headerDigest()) {
            return invalid(FLAGS_AT, "the header digest flag is not as negotiated");
        }
        return read(Part.HEADER, header.bytes(), at, expected + framing.headerDigestBytes());
    }

    private Optional<Pdu> wholeHeader() {
        if (type() == HOST_TERMINATE) {
            part = Part.ENDED;
            return Optional.of(new Pdu.Terminate(header.u16(COMMON_BYTES)));
        }
        if (type() == IC_REQUEST) {
            return initialize();
        }
        if (framing.headerDigest()
                && header.u32(headerLength())
                        != PduFormat.digest(header.bytes(), 0, headerLength())) {
            return violation(
                    FatalError.HEADER_DIGEST,
                    header.u32(headerLength()),
                    "a header digest is wrong");
        }
        if (type() == COMMAND && header.u32(LENGTH_AT) == end) {
            data = NO_DATA;
            return complete(true);
        }
        return beginData();
    }

    private Optional<Pdu> initialize() {
        if (header.u32(LENGTH_AT) != IC_BYTES) {
            return invalid(LENGTH_AT, "ICReq has the wrong length");
        }
        if (header.u16(8) != 0) { // PFV
            return violation(
                    FatalError.UNSUPPORTED_PARAMETER, 8, "the PDU format version is unknown");
        }
        int alignment = header.u8(10); // HPDA
        if (alignment > MAX_ALIGNMENT_CODE) {
            return invalid(10, "the data alignment is out of range");
        }
        int digests = header.u8(11);
        initialized = true;
        framing =
                new Framing(
                        (digests & HEADER_DIGEST) != 0,
                        (digests & DATA_DIGEST) != 0,
                        (alignment + 1) * Integer.BYTES);
        return found(new Pdu.Initialize(framing));
    }

    private Optional<Pdu> beginData() {
        int offset = header.u8(DATA_OFFSET_AT);
        long length = header.u32(LENGTH_AT) - offset - framing.dataDigestBytes();
        if (length <= 0 || header.u32(LENGTH_AT) < end) {
            return invalid(LENGTH_AT, "a PDU is too short");
        }
        if (offset < end) {
            return invalid(DATA_OFFSET_AT, "the data of a PDU overlaps its header");
        }
        if (hasFlag(DATA_DIGEST) != framing.dataDigest()) {
            return invalid(FLAGS_AT, "the data digest flag is not as negotiated");
        }
        if (length
                > (type() == COMMAND
                        ? Capabilities.IN_CAPSULE_BYTES
                        : Capabilities.TRANSFER_BYTES)) {
            return violation(FatalError.DATA_LIMIT_EXCEEDED, 0, "a PDU has too much data");
        }
        dataLength = (int) length;
        if (type() == HOST_DATA) {
            return beginRequestedData(offset);
        }
        data = new byte[dataLength];
        dataFrom = 0;
        return read(Part.PADDING, header.bytes(), end, offset);
    }

    private Optional<Pdu> beginRequestedData(int offset) {
        Transfer transfer = transfers.get(header.u16(TAG_AT));
        if (transfer == null) {
            return invalid(TAG_AT, "the host sent data that was not requested");
        }
        if (header.u16(COMMAND_ID_AT) != transfer.commandId) {
            return invalid(COMMAND_ID_AT, "data names another command than its R2T");
        }
        if (header.u32(TRANSFER_LENGTH_AT) != dataLength) {
            return invalid(TRANSFER_LENGTH_AT, "the two lengths of a data PDU differ");
        }
        int missing = transfer.data.length - transfer.received;
        if (header.u32(TRANSFER_OFFSET_AT) != transfer.received || dataLength > missing) {
            return violation(
                    FatalError.DATA_OUT_OF_RANGE, 0, "data is out of order or out of range");
        }
        if (hasFlag(LAST_PDU) && dataLength < missing) {
            return invalid(FLAGS_AT, "the last data PDU leaves data missing");
        }
        data = transfer.data;
        dataFrom = transfer.received;
        return read(Part.PADDING, header.bytes(), end, offset);
    }

    private Optional<Pdu> complete(boolean intact) {
        if (type() == COMMAND) {
            byte[] entry = Arrays.copyOfRange(header.bytes(), COMMON_BYTES, COMMAND_BYTES);
            return found(new Command(entry, data, intact));
        }
        int tag = header.u16(TAG_AT);
        Transfer transfer = Objects.requireNonNull(transfers.get(tag));
        transfer.received += dataLength;
        transfer.intact &= intact;
        if (transfer.received < transfer.data.length) {
            return read(Part.COMMON_HEADER, header.bytes(), 0, COMMON_BYTES);
        }
        transfers.remove(tag);
        return found(new Pdu.Transferred(tag, transfer.intact));
    }

    private Optional<Pdu> found(Pdu pdu) {
        data = NO_DATA;
        var _ = read(Part.COMMON_HEADER, header.bytes(), 0, COMMON_BYTES);
        return Optional.of(pdu);
    }

    private Optional<Pdu> invalid(int field, String message) {
        return violation(FatalError.INVALID_HEADER_FIELD, field, message);
    }

    private Optional<Pdu> violation(FatalError error, long information, String message) {
        int known = part == Part.COMMON_HEADER ? COMMON_BYTES : headerLength();
        part = Part.ENDED;
        return Optional.of(
                new Violation(error, information, Arrays.copyOf(header.bytes(), known), message));
    }
}
