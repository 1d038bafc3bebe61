package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.CopyBudget;

/**
 * One epoch's part of its server's copy bandwidth ({@link CopyShare}). Runs on the volume's loop.
 */
final class CopyClaim {

    private final CopyShare share;
    private final CopyBudget budget;

    /** Whether the share counts this volume among those that copy. */
    private boolean copying;

    /** How many of this volume's resyncs the share counts. */
    private int resyncs;

    CopyClaim(CopyShare share, long now) {
        this.share = share;
        this.budget = new CopyBudget(share.forOneVolume(), now);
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
