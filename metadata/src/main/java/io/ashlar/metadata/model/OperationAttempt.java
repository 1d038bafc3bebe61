package io.ashlar.metadata.model;

import java.util.UUID;

/**
 * One attempt to run a long operation. It fences the commands of earlier attempts.
 *
 * @param attempt the attempt's number, from 1
 */
public record OperationAttempt(UUID operation, long attempt) {}
