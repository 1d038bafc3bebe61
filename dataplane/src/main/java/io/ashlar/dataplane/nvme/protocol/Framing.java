package io.ashlar.dataplane.nvme.protocol;

/**
 * The options of one connection, which the host chooses in its first PDU.
 *
 * @param alignment data that is sent to the host starts at a multiple of this offset in its PDU
 */
public record Framing(boolean headerDigest, boolean dataDigest, int alignment) {

    /** The options until the host has chosen. */
    public static final Framing INITIAL = new Framing(false, false, 4);

    int headerDigestBytes() {
        return headerDigest ? PduFormat.DIGEST_BYTES : 0;
    }

    int dataDigestBytes() {
        return dataDigest ? PduFormat.DIGEST_BYTES : 0;
    }

    /** Returns the digests that are in use, as PDU flags. */
    int digestFlags() {
        return (headerDigest ? PduFormat.HEADER_DIGEST : 0)
                | (dataDigest ? PduFormat.DATA_DIGEST : 0);
    }
}
