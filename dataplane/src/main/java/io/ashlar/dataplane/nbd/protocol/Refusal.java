package io.ashlar.dataplane.nbd.protocol;

/**
 * Why a request is not carried out.
 *
 * @param error what the client is told
 * @param message for people
 */
public record Refusal(NbdError error, String message) {}
