package io.ashlar.dataplane.server.control;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;

/**
 * Finds out whether the cluster has the version of this release. That never reverts. Thread-safe.
 */
public final class UpgradeState {

    private final MetadataClient client;
    private volatile boolean finalized;

    public UpgradeState(MetadataClient client) {
        this.client = client;
    }

    public void poll() {
        finalized =
                finalized
                        || client.ask(new Query.ShowVersions(), Answer.Versions.class)
                                .clusterVersion()
                                .isAtLeast(ClusterVersion.LATEST);
    }

    public boolean isFinalized() {
        return finalized;
    }
}
