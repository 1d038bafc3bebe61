package io.ashlar.ops.kubernetes.service;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Sends the problems that a periodic task finds in Kubernetes to the metadata leader, which shows
 * them with the cluster's other problems for a minute. Not thread-safe.
 */
public final class ProblemReports {

    private final MetadataClient metadata;
    private final long reporter = ThreadLocalRandom.current().nextLong();
    private boolean leaderHasProblems;

    public ProblemReports(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /** Replaces the problems of the previous call. Sends nothing while there are none. */
    public void send(Collection<Problem> problems) {
        List<Problem> first =
                problems.stream()
                        .sorted(Comparator.comparing(Problem::subject))
                        .limit(ProblemKind.MAX_LISTED)
                        .toList();
        leaderHasProblems |= !first.isEmpty(); // also if the reply is lost
        if (leaderHasProblems) {
            metadata.ask(new Query.ReportProblems(reporter, first), Answer.Done.class);
            leaderHasProblems = !first.isEmpty();
        }
    }
}
