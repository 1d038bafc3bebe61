package io.ashlar.dataplane.nbd.protocol;

/**
 * The reason why a request is refused.
 *
 * @param error the error that the client receives
 * @param message a human-readable description
 */
public record Refusal(NbdError error, String message) {}
