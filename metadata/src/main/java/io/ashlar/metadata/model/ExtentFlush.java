package io.ashlar.metadata.model;

import io.ashlar.common.id.ExtentId;

/**
 * A coordinator's report that a flush of an extent has completed on all in-sync mirrors.
 *
 * @param leaseEpoch under which it completed; a later override voids the report
 */
public record ExtentFlush(ExtentId extent, long leaseEpoch, FlushedPosition position) {

    /** The metadata group refuses a report with more. */
    public static final int MAX_PER_REPORT = 1000;
}
