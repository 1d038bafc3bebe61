package io.ashlar.metadata.model;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.value.Copy;
import java.util.Optional;

/**
 * The single row of the cluster table.
 *
 * @param id the cluster's id; empty until the first leader has formed the cluster
 * @param next the next ids to allocate
 * @param settings the cluster-wide settings
 * @param snapshotsEnded the number of snapshots removed so far; an increase makes servers check
 *     which snapshots to delete
 * @param spared the id ranges that this metadata group never allocates, because it was started from
 *     an export of an earlier group that may have used them
 * @param balancerEnabled whether the leader moves mirrors to correct classes, zones and fill
 * @param nextNvmeSlot the slot at which the search for a free one starts ({@link NvmePort#slot})
 * @param rebuilt whether the tables were rebuilt from devices, and the operator has not switched
 *     the balancer since, which is the last step of that recovery
 */
public record ClusterRow(
        Optional<ClusterId> id,
        Counters next,
        ClusterSettings settings,
        long snapshotsEnded,
        SparedIds spared,
        boolean balancerEnabled,
        int nextNvmeSlot,
        boolean rebuilt) {

    /** The row before the cluster is formed. */
    public static final ClusterRow UNFORMED =
            new ClusterRow(
                    Optional.empty(),
                    Counters.FIRST,
                    ClusterSettings.DEFAULT,
                    0,
                    SparedIds.NONE,
                    true,
                    0,
                    false);

    /** Returns a copy with the balancer enabled or disabled, which ends {@link #rebuilt}. */
    public ClusterRow withBalancerEnabled(boolean enabled) {
        return copy().with(ClusterRow::balancerEnabled, enabled)
                .with(ClusterRow::rebuilt, false)
                .build();
    }

    /** Returns a copy for rebuilt tables. The balancer is off, because device classes are lost. */
    public ClusterRow asRebuilt() {
        return copy().with(ClusterRow::balancerEnabled, false)
                .with(ClusterRow::rebuilt, true)
                .build();
    }

    /** Returns a copy whose search for a free NVMe slot starts at this one. */
    public ClusterRow withNextNvmeSlot(int slot) {
        return copy().with(ClusterRow::nextNvmeSlot, slot).build();
    }

    /** Returns a copy with this cluster id. */
    public ClusterRow withId(ClusterId cluster) {
        return copy().with(ClusterRow::id, Optional.of(cluster)).build();
    }

    /** Returns a copy with these id counters. */
    public ClusterRow withNext(Counters counters) {
        return copy().with(ClusterRow::next, counters).build();
    }

    /** Returns a copy with these settings. */
    public ClusterRow withSettings(ClusterSettings changed) {
        return copy().with(ClusterRow::settings, changed).build();
    }

    /** Returns a copy that counts {@code more} additional removed snapshots. */
    public ClusterRow withSnapshotsEnded(int more) {
        return copy().with(ClusterRow::snapshotsEnded, snapshotsEnded + more).build();
    }

    /** Returns a copy whose counters jump to {@code beyond}, and that records the skipped ids. */
    public ClusterRow sparing(Counters beyond) {
        return copy().with(ClusterRow::next, beyond)
                .with(ClusterRow::spared, spared.and(next, beyond))
                .build();
    }

    /** Returns the mirror ids that these tables have allocated. */
    public KnownIds knownMirrors() {
        return new KnownIds(next.nextMirror(), spared.mirrors());
    }

    /** Returns the snapshot ids that these tables have allocated. */
    public KnownIds knownSnapshots() {
        return new KnownIds(next.nextVolume(), spared.volumes());
    }

    private Copy<ClusterRow> copy() {
        return Copy.of(ClusterRow.class, this);
    }
}
