package io.ashlar.ops.runner;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.work.Attempt;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine with which a runner claims restore drills and reports their outcomes. It runs
 * one drill at a time, beside the runner's backups, so that neither waits for the other. If a
 * request fails, the next step sends it again if it is still needed. One thread calls it.
 */
final class DrillSession {
    private static final Logger LOG = LoggerFactory.getLogger(DrillSession.class);

    /** Prepares the work for a drill that has started. */
    interface Works {
        Attempt.Work<Command.EndDrill> of(DrillRow drill, JobRow job);
    }

    private record Assignment(DrillRun run, Attempt<Command.EndDrill> attempt) {}

    private final long runner;
    private final MetadataClient metadata;
    private final Works works;
    private final Runnable wake;
    private Optional<Assignment> current = Optional.empty();

    /** {@code wake} is invoked on any thread, and requests the next step immediately. */
    DrillSession(long runner, MetadataClient metadata, Works works, Runnable wake) {
        this.runner = runner;
        this.metadata = metadata;
        this.works = works;
        this.wake = wake;
    }

    /**
     * Asks the leader for this runner's drill, and acts on the answer.
     *
     * @return whether the next step should follow at once
     * @throws StorageException if a request failed or was refused
     */
    boolean step() {
        Answer.Drills told = metadata.ask(new Query.NextDrill(runner), Answer.Drills.class);
        Optional<DrillRow> row = told.drills().stream().findFirst();
        Optional<DrillRun> assigned = row.flatMap(DrillRow::run);
        if (current.isPresent()) {
            DrillRun run = current.get().run();
            Attempt<Command.EndDrill> last = current.get().attempt();
            if (!last.isCancelled() && assigned.equals(Optional.of(run))) {
                Optional<Command.EndDrill> outcome =
                        last.outcome()
                                .map(end ->
                                        end.orElse(e ->
                                                new Command.EndDrill(run, e.toString(), false)));
                outcome.ifPresent(this::report);
                return outcome.isPresent();
            }
            cancel(current.get());
            if (last.isRunning()) {
                return false; // it still has its memory
            }
            current = Optional.empty();
        }
        if (assigned.isPresent()) {
            DrillRun run = assigned.get();
            Attempt.Work<Command.EndDrill> work =
                    works.of(row.orElseThrow(), told.jobs().getFirst());
            Attempt<Command.EndDrill> attempt =
                    Attempt.startOnPlatformThread("drill-" + run.job(), work, wake);
            current = Optional.of(new Assignment(run, attempt));
            return false;
        }
        return row.filter(this::claim).isPresent();
    }

    /** Returns false if another runner was faster. */
    private boolean claim(DrillRow row) {
        Answer answer =
                metadata.submit(
                        new Command.StartDrill(
                                new DrillRun(row.job(), row.state().epoch() + 1, runner)));
        if (answer instanceof Answer.Rejected(ErrorCode code, String _)
                && code == ErrorCode.CONFLICT) {
            return false;
        }
        Answers.expect(answer, Answer.Done.class);
        return true;
    }

    private void report(Command.EndDrill outcome) {
        metadata.submit(outcome, Answer.Done.class);
        current = Optional.empty();
        if (!outcome.failure().isEmpty()) {
            LOG.warn(
                    "the drill of backup schedule {} failed: {}",
                    outcome.run().job(),
                    outcome.failure());
        }
    }

    /**
     * Cancels the current drill, and waits up to {@code limit} for it to release its hold. The end
     * of the runner's session then ends the drill in the tables.
     */
    void end(Duration limit) {
        if (current.isPresent()) {
            cancel(current.get());
            current.get().attempt().awaitEnd(limit);
        }
    }

    private static void cancel(Assignment drill) {
        if (drill.attempt().cancel()) {
            LOG.warn("cancelling the drill of backup schedule {}", drill.run().job());
        }
    }
}
