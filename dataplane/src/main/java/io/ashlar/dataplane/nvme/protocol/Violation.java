package io.ashlar.dataplane.nvme.protocol;

/** A violation of the transport protocol. The connection must be terminated. */
public final class Violation implements Pdu {

    private final FatalError error;
    private final long information;
    private final byte[] header;
    private final String message;

    /**
     * Describes a violation.
     *
     * @param information the offset of the invalid field, or the wrong digest (FEI)
     * @param header the header of the offending PDU, as far as it was read
     */
    Violation(FatalError error, long information, byte[] header, String message) {
        this.error = error;
        this.information = information;
        this.header = header;
        this.message = message;
    }

    /** Returns a description for the log. It contains no text from the host. */
    public String message() {
        return message;
    }

    /** Returns the PDU that reports the violation to the host (C2HTermReq). It has no digests. */
    public byte[] terminationRequest() {
        int length = PduFormat.HEADER_BYTES + header.length;
        Fields pdu =
                new Fields(length)
                        .u8(PduFormat.TYPE_AT, PduFormat.CONTROLLER_TERMINATE)
                        .u8(PduFormat.HEADER_LENGTH_AT, PduFormat.HEADER_BYTES)
                        .u32(PduFormat.LENGTH_AT, length)
                        .u16(8, error.code())
                        .u32(10, information);
        System.arraycopy(header, 0, pdu.bytes(), PduFormat.HEADER_BYTES, header.length);
        return pdu.bytes();
    }
}
