package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.CopyBudget;

/**
 * Sets one volume's rate limit for background copying during one epoch. While the volume has data
 * to copy, this class claims a part of the server's copy bandwidth from {@link CopyShare}. Runs on
 * the volume's loop.
 */
final class CopyClaim {

    private final CopyShare share;
    private final CopyBudget budget;

    /** Whether {@code CopyShare} currently counts this volume as one that is copying. */
    private boolean copying;

    /** The number of this volume's resyncs that {@code CopyShare} currently counts. */
    private int resyncs;

    CopyClaim(CopyShare share, long now) {
        this.share = share;
        this.budget = new CopyBudget(share.forOneVolume(), now, share.permits());
    }

    CopyBudget budget() {
        return budget;
    }

    /** Claims or returns the volume's part of the bandwidth, and updates its budget. */
    void renew(boolean needed, long now) {
        if (needed != copying) {
            copying = needed;
            share.copying(needed);
        }
        budget.rate(share.forOneVolume(), now);
        int own = needed ? budget.resyncs() : 0;
        budget.others(share.resyncs(own - resyncs) - own);
        resyncs = own;
    }
}
