package io.ashlar.metadata.model.replication;

import io.ashlar.common.id.ExtentId;

/** The space that each mirror of an extent keeps for a transfer, and for undoing it. */
public record ExtentReservation(ExtentId extent, long totalBytes, long remainingBytes) {}
