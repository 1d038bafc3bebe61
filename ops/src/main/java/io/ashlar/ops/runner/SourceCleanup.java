package io.ashlar.ops.runner;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.ops.backup.VolumeSources;
import io.ashlar.ops.cluster.ClusterAccess;
import java.time.Duration;
import java.util.Optional;

/** Releases the hold of a source that its volume no longer needs, and then removes its row. */
final class SourceCleanup extends SourceTask {

    private final Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));
    private final ClusterAccess cluster;
    private final SourceRow row;
    private volatile String failure = "";

    SourceCleanup(ClusterAccess cluster, SourceStatus source) {
        super(cluster, source);
        this.cluster = cluster;
        this.row = source.row();
    }

    @Override
    SourceProgress update(SourceStatus now) {
        return row.progress().failed(failure);
    }

    @Override
    protected Boolean run() throws InterruptedException {
        while (true) {
            try {
                Optional<String> obstacle = new VolumeSources(cluster).cleanUp(row);
                if (obstacle.isEmpty()) {
                    return true;
                }
                failure = obstacle.get();
            } catch (StorageException e) {
                failure = String.valueOf(e.getMessage());
            }
            Thread.sleep(backoff.next());
        }
    }
}
