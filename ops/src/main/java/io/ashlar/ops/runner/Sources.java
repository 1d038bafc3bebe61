package io.ashlar.ops.runner;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.ops.action.ClusterAccess;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.backup.FrameCache;
import io.ashlar.ops.source.CopySchedule;
import java.time.Duration;
import java.util.Optional;

/** Steps a runner's {@link SourceSession}. Thread-safe. */
final class Sources {
    private static final Duration IDLE_PAUSE = Duration.ofSeconds(1);

    /** Reads wait until the runner has learned of a new coordinator. */
    private static final Duration BUSY_PAUSE = Duration.ofMillis(500);

    private final StepLoop loop = new StepLoop("external sources", this::step);
    private final SourceSession session;

    Sources(long runner, MetadataClient metadata, Optional<TlsFiles> tls) {
        ClusterAccess cluster = ClusterAccess.over(metadata, () -> tls);
        SourceJob.Context context =
                new SourceJob.Context(
                        cluster,
                        NbdConnector.of(tls),
                        new FrameCache(),
                        new CopySchedule(),
                        loop::wake);
        this.session =
                new SourceSession(
                        runner,
                        metadata,
                        source ->
                                source.state() == SourceStatus.State.ENDED
                                        ? new SourceCleanup(cluster, source.row())
                                        : new SourceJob(source, context),
                        System::nanoTime,
                        loop::wake);
    }

    void start() {
        loop.start();
    }

    private Duration step() {
        return session.step() ? BUSY_PAUSE : IDLE_PAUSE;
    }

    /** Closes all sources, and waits up to {@code limit} for that. */
    void close(Duration limit) throws InterruptedException {
        loop.close();
        session.end(limit);
    }
}
