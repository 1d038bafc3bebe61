package io.ashlar.metadata.raft.metrics;

import io.ashlar.common.metrics.Meaning;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The leader's metric for one kind of {@link Problem}. */
record ProblemSample(
        @Meaning("Problems of this kind that the leader lists; at most ten for some kinds.")
                int count) {

    /** Returns the samples by kind. A kind without a problem has the count 0. */
    static Map<String, ProblemSample> of(Function<Query, Answer> leader) {
        List<Problem> problems = new ArrayList<>();
        if (!(leader.apply(new Query.ShowStatus()) instanceof Answer.Status status)) {
            return Map.of();
        }
        problems.addAll(status.problems());
        problems.addAll(status.reminders());
        if (leader.apply(new Query.ShowBalance(false)) instanceof Answer.Balance balance) {
            problems.addAll(balance.problems());
        }
        Map<String, ProblemSample> all = new HashMap<>();
        for (ProblemKind kind : ProblemKind.values()) {
            if (kind != ProblemKind.PEERS) { // only commands report that one
                all.put(kind.id(), new ProblemSample(0));
            }
        }
        for (Problem problem : problems) {
            all.merge(
                    problem.kind(),
                    new ProblemSample(1),
                    (sum, _) -> new ProblemSample(sum.count + 1));
        }
        return Map.copyOf(all);
    }
}
