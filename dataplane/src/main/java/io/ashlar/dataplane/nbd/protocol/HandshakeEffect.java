package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.dataplane.volume.OwnerRequest;

/** An action that the handshake state machine asks its connection to perform. */
public sealed interface HandshakeEffect {

    /** Send these bytes. */
    @SuppressWarnings("ArrayRecordComponent") // sent once, never compared
    record Send(byte[] bytes) implements HandshakeEffect {}

    /** Ask the directory for all volumes; no further option is read before the answer. */
    record ListExports() implements HandshakeEffect {}

    /** Ask the directory for one volume; no further option is read before the answer. */
    record FindExport(String name) implements HandshakeEffect {}

    /**
     * Attach a volume, which may require a takeover; no further option is read before the answer.
     */
    record AttachExport(String name) implements HandshakeEffect {}

    /** Pass an owner's request to the directory; no further option is read before the answer. */
    record Forward(OwnerRequest request) implements HandshakeEffect {}

    /** Start TLS. A new handshake then continues with the client's identity. */
    record StartTls() implements HandshakeEffect {}

    /** End the handshake, and serve the attached volume as negotiated. */
    record BeginTransmission(Session session) implements HandshakeEffect {}

    /** Close the connection once all queued data is sent. */
    record Close(String reason) implements HandshakeEffect {}
}
