package io.ashlar.ops.kubernetes.claim;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Discards the unfinished restores of deleted claims. A restarted provisioner has forgotten the
 * calls that it began for them. A complete volume is never deleted here, because an operator or
 * another Kubernetes cluster may use it.
 */
final class AbandonedRestores {
    private final ClusterCalls cluster;
    private final Kubernetes kubernetes;
    private final Restores restores;
    private final OperationLocks locks;

    AbandonedRestores(
            ClusterCalls cluster, Kubernetes kubernetes, Restores restores, OperationLocks locks) {
        this.cluster = cluster;
        this.kubernetes = kubernetes;
        this.restores = restores;
        this.locks = locks;
    }

    /** {@code attempt} runs the step for one restore, so that its failure stops no other. */
    void discardAll(Consumer<Runnable> attempt) {
        candidates()
                .forEach(
                        (volume, claim) -> attempt.accept(() -> discardIfAbandoned(volume, claim)));
    }

    /** Returns the claims of the restores that may be abandoned, by volume. */
    private Map<String, ClaimName> candidates() {
        Map<String, ClaimName> claims = new HashMap<>(restores.begun());
        Query all = new Query.ListRewrites(Optional.empty(), Optional.empty());
        for (RewriteRow rewrite : cluster.ask(all, Answer.Rewrites.class).rows()) {
            cluster.findView(new Query.ReadVolume(rewrite.volume()))
                    .ifPresent(view -> add(view.volume(), claims));
        }
        return claims;
    }

    private static void add(VolumeRow volume, Map<String, ClaimName> claims) {
        Restores.claimOf(volume).ifPresent(claim -> claims.put(volume.name(), claim));
    }

    private void discardIfAbandoned(String volume, ClaimName claim) {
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
