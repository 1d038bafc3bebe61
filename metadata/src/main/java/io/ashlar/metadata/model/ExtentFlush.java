package io.ashlar.metadata.model;

import io.ashlar.common.id.ExtentId;

/**
 * A coordinator's report that a flush of an extent has completed on all in-sync mirrors.
 *
 * @param leaseEpoch the epoch in which the flush completed; the report is ignored if an operator
 *     has since replaced the in-sync set by force
 */
public record ExtentFlush(ExtentId extent, long leaseEpoch, FlushedPosition position) {

    /** The maximum number of flushes in one command. */
    public static final int MAX_PER_REPORT = 1000;
}
