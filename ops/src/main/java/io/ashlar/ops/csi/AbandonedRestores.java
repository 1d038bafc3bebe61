package io.ashlar.ops.csi;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.action.ClaimName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Discards the restores of deleted claims. A restarted provisioner has forgotten the calls that it
 * began for them. One thread calls it.
 */
final class AbandonedRestores {
    /** The interval between two scans of all volumes, which find the restores that have ended. */
    private static final Duration SCAN_INTERVAL = Duration.ofMinutes(30);

    private final Cluster cluster;
    private final Kubernetes kubernetes;
    private final Restores restores;
    private final OperationLocks locks;
    private Instant nextScan = Instant.MIN;
    private Set<VolumeId> lastScan = Set.of();

    AbandonedRestores(
            Cluster cluster, Kubernetes kubernetes, Restores restores, OperationLocks locks) {
        this.cluster = cluster;
        this.kubernetes = kubernetes;
        this.restores = restores;
        this.locks = locks;
    }

    /** Returns the claims of the restores that may be abandoned, by volume. */
    Map<String, ClaimName> candidates(Instant now) {
        Map<String, ClaimName> claims = new HashMap<>(restores.begun());
        Query all = new Query.ListRewrites(Optional.empty(), Optional.empty());
        for (RewriteRow rewrite : cluster.ask(all, Answer.Rewrites.class).rows()) {
            NamedSnapshot.read(cluster, new Query.ReadVolume(rewrite.volume()))
                    .ifPresent(view -> add(view.volume(), claims));
        }
        if (!now.isBefore(nextScan)) {
            scan(claims);
            nextScan = now.plus(SCAN_INTERVAL);
        }
        return claims;
    }

    private static void add(VolumeRow volume, Map<String, ClaimName> claims) {
        Restores.claimOf(volume).ifPresent(claim -> claims.put(volume.name(), claim));
    }

    /**
     * Adds the volumes that were waiting for a call in the last scan too. A newer one may belong to
     * another Kubernetes cluster, whose provisioner is about to ask for it.
     */
    private void scan(Map<String, ClaimName> claims) {
        Set<VolumeId> waiting = new HashSet<>();
        new VolumePages(query -> cluster.ask(query, Answer.Volumes.class))
                .each(
                        false,
                        VolumeSelection.ALL,
                        page -> {
                            for (VolumeRow volume : page.volumes()) {
                                if (Restores.claimOf(volume).isPresent()) {
                                    waiting.add(volume.id());
                                }
                                if (lastScan.contains(volume.id())) {
                                    add(volume, claims);
                                }
                            }
                            return true;
                        });
        lastScan = waiting;
    }

    void discardIfAbandoned(String volume, ClaimName claim) {
        if (kubernetes.claimOf(volume, claim).isEmpty()) {
            locks.run(
                    volume,
                    () -> {
                        restores.discard(volume);
                        return volume;
                    });
        }
    }
}
