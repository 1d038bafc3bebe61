package io.ashlar.ops.runner;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.ops.work.Task;
import io.ashlar.ops.work.TaskKind;
import io.ashlar.ops.work.Worker;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The restore drills of a runner. It runs one at a time, beside its backups, so that neither waits
 * for the other.
 */
final class Drills<T extends Task<?, ?>> implements TaskKind<T> {
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

    /** The search reads all drills, so a runner pauses this many times as long as it took. */
    private static final int PAUSE_FACTOR = 20;

    private final long runner;
    private final MetadataClient metadata;
    private final BiFunction<DrillRow, JobRow, T> tasks;
    private final Worker<T> worker = new Worker<>(Worker.PLATFORM, 1, Worker.UNTIL_END);

    Drills(long runner, MetadataClient metadata, BiFunction<DrillRow, JobRow, T> tasks) {
        this.runner = runner;
        this.metadata = metadata;
        this.tasks = tasks;
    }

    @Override
    public Worker<T> worker() {
        return worker;
    }

    @Override
    public Poll<T> poll() {
        long startNanos = System.nanoTime();
        Answer.Drills told = metadata.ask(new Query.NextDrill(runner), Answer.Drills.class);
        Duration pause =
                Duration.ofNanos(
                        Math.clamp(
                                PAUSE_FACTOR * (System.nanoTime() - startNanos),
                                SHORTEST_PAUSE.toNanos(),
                                LONGEST_PAUSE.toNanos()));
        if (told.drills().isEmpty()) {
            return new Poll<>(List.of(), List.of(), pause);
        }
        DrillRow row = told.drills().getFirst();
        if (row.run().isPresent()) {
            return new Poll<>(List.of(tasks.apply(row, told.jobs().getFirst())), List.of(), pause);
        }
        DrillRun next = new DrillRun(row.job(), row.state().epoch() + 1, runner);
        return new Poll<>(List.of(), List.of(new Command.StartDrill(next)), pause);
    }
}
