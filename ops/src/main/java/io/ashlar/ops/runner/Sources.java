package io.ashlar.ops.runner;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.backup.store.FrameCache;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.source.CopySchedule;
import io.ashlar.ops.work.TaskKind;
import io.ashlar.ops.work.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The external sources that a runner serves. Two runners that serve one source do no harm, because
 * its content never changes. A task starts only after its predecessor has closed the source.
 */
final class Sources implements TaskKind<SourceTask> {
    private static final Duration IDLE_PAUSE = Duration.ofSeconds(1);

    /** Reads wait until the runner has learned of a new coordinator. */
    private static final Duration BUSY_PAUSE = Duration.ofMillis(500);

    /** How long another runner may fail before this one tries. */
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(30);

    /** The same for a new source, whose first runner may simply lack a path or a key. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(2);

    /** A source is new until its row has changed this often, or data has been copied. */
    private static final int NEW_VERSIONS = 16;

    private final long runner;
    private final ClusterAccess cluster;
    private final SourceJob.Context context;
    private final Worker<SourceTask> worker =
            new Worker<>(Worker.PLATFORM, Worker.UNLIMITED, Worker.UNTIL_END);

    /** When this runner first saw each claim of another runner fail. */
    private final Map<SourceRow.Claim, Long> failingSince = new HashMap<>();

    Sources(long runner, ClusterAccess cluster) {
        this.runner = runner;
        this.cluster = cluster;
        this.context =
                new SourceJob.Context(
                        cluster,
                        NbdConnector.of(cluster.tls()),
                        new FrameCache(),
                        new CopySchedule());
    }

    @Override
    public Worker<SourceTask> worker() {
        return worker;
    }

    @Override
    public Poll<SourceTask> poll() {
        List<SourceStatus> sources =
                cluster.ask(new Query.ListSources(Optional.empty()), Answer.Sources.class)
                        .sources();
        failingSince
                .keySet()
                .retainAll(
                        sources.stream()
                                .filter(Sources::fails)
                                .flatMap(source -> source.row().claim().stream())
                                .collect(Collectors.toSet()));
        List<SourceTask> claimed = new ArrayList<>();
        List<Command> claims = new ArrayList<>();
        for (SourceStatus source : sources) {
            SourceRow row = source.row();
            if (row.claim().filter(claim -> claim.runner() == runner).isPresent()) {
                claimed.add(
                        source.state() == SourceStatus.State.ENDED
                                ? new SourceCleanup(cluster, source)
                                : new SourceJob(source, context));
            } else if (worker.find(row.volume()).isEmpty() && mayClaim(source)) {
                SourceRow.Claim claim = new SourceRow.Claim(runner, UUID.randomUUID());
                claims.add(new Command.ClaimSource(row.volume(), row.version(), claim));
            }
        }
        return new Poll<>(claimed, claims, sources.isEmpty() ? IDLE_PAUSE : BUSY_PAUSE);
    }

    private static boolean fails(SourceStatus source) {
        return !source.row().progress().failure().isEmpty();
    }

    private boolean mayClaim(SourceStatus source) {
        if (source.runnerName().isEmpty()) {
            return true;
        }
        if (!fails(source)) {
            return false;
        }
        long now = System.nanoTime();
        long since = failingSince.computeIfAbsent(source.row().claim().orElseThrow(), _ -> now);
        boolean starting = source.row().progress().isNew() && source.row().version() < NEW_VERSIONS;
        return now - since >= (starting ? START_TIMEOUT : FAILURE_TIMEOUT).toNanos();
    }
}
