package io.ashlar.metadata.model;

/**
 * Records the sequence number at which a lease epoch begins in an extent's sequence of writes. An
 * extent's epoch history is a list of these entries.
 *
 * @param epoch the lease epoch, at least 1
 * @param firstSeq the first sequence number of that epoch, at least 1
 */
public record EpochStart(long epoch, long firstSeq) {}
