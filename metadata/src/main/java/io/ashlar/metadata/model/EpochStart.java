package io.ashlar.metadata.model;

/**
 * An entry of an extent's epoch history, which says that the changes of {@code epoch} begin at the
 * sequence number {@code firstSeq}.
 *
 * @param epoch the lease epoch, at least 1
 * @param firstSeq the first sequence number of that epoch, at least 1
 */
public record EpochStart(long epoch, long firstSeq) {}
