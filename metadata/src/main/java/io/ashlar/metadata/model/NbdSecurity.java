package io.ashlar.metadata.model;

/**
 * What a server demands of NBD clients on TCP.
 *
 * @param tlsRequired whether it refuses clients without TLS
 * @param open whether a client without a certificate may read volumes of any name
 */
public record NbdSecurity(boolean tlsRequired, boolean open) {}
