package io.ashlar.dataplane.nvme.protocol;

/** What a {@link PduReader} found in the bytes from a host. */
public sealed interface Pdu
        permits Command, Pdu.Initialize, Pdu.Transferred, Pdu.Terminate, Violation {

    /** The first PDU of a connection (ICReq). */
    record Initialize(Framing framing) implements Pdu {}

    /**
     * All data that an R2T requested has arrived.
     *
     * @param tag the tag that {@link PduReader#expect} returned
     * @param intact whether the data matched its digests
     */
    record Transferred(int tag, boolean intact) implements Pdu {}

    /** The host ends the connection because of a fatal error (H2CTermReq). */
    record Terminate(int error) implements Pdu {}
}
