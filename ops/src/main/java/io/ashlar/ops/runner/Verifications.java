package io.ashlar.ops.runner;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VerificationRow.Claim;
import io.ashlar.ops.backup.StoreVerifications;
import io.ashlar.ops.work.TaskKind;
import io.ashlar.ops.work.Worker;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * The periodic verifications of backup stores that a runner works on. A task gives up its claim
 * after a few minutes, and the store that has waited longest is next. A large or hanging store
 * therefore does not keep the others from being verified.
 */
final class Verifications implements TaskKind<VerificationTask> {
    private static final int MAX_TASKS = 2;
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final long runner;
    private final VerificationTask.Context context;
    private final Worker<VerificationTask> worker =
            new Worker<>(Worker.PLATFORM, MAX_TASKS, Worker.UNTIL_END);

    Verifications(long runner, VerificationTask.Context context) {
        this.runner = runner;
        this.context = context;
    }

    @Override
    public Worker<VerificationTask> worker() {
        return worker;
    }

    @Override
    public Poll<VerificationTask> poll() {
        Answer.NamedStores all = new StoreVerifications(context.cluster()).list();
        long now = all.nowMillis();
        List<VerificationRow> rows = all.verifications();
        int passes = (int) rows.stream().filter(row -> row.isPassDue(now)).count();
        int share = Math.max(1, Math.ceilDiv(passes, MAX_TASKS));
        List<VerificationTask> claimed =
                rows.stream()
                        .filter(row -> row.claim().running() && row.claim().runner() == runner)
                        .map(row -> new VerificationTask(row, share, context))
                        .toList();
        List<Command> next =
                rows.stream()
                        .filter(row -> row.isDue(runner, now))
                        .min(Comparator.comparingLong(row -> row.claim().atMillis()))
                        .map(row -> row.with(new Claim(runner, true, now, row.claim().failure())))
                        .<Command>map(Command.ChangeVerification::new)
                        .stream()
                        .toList();
        return new Poll<>(claimed, next, PAUSE);
    }
}
