package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;

/**
 * A lease holder: one process of a server. A restarted process is a different lease holder, so it
 * can never reuse the epoch of its predecessor (hazard H13 in protocol.md).
 *
 * @param server the server's name
 * @param nonce a random value chosen when the process starts
 */
public record Holder(ServerId server, long nonce) {}
