package io.ashlar.ops.runner;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.volume.RestoreHolds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Releases the hold of a source that its volume no longer needs, and then removes its row. */
final class SourceCleanup extends SourceTask {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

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
            List<String> warnings = new ArrayList<>();
            RestoreHolds.release(cluster, row.id(), row.source(), warnings::add);
            if (warnings.isEmpty()) {
                cluster.submit(new Command.RemoveSource(row.volume()), Answer.Done.class);
                return true;
            }
            failure = warnings.getFirst();
            Thread.sleep(RETRY_DELAY);
        }
    }
}
