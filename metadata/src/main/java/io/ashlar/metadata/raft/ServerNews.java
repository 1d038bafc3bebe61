package io.ashlar.metadata.raft;

import io.ashlar.metadata.model.Problem;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says once in the log what is wrong with a server, and once that it is over. For one thread. */
final class ServerNews {

    private static final Logger LOG = LoggerFactory.getLogger(ServerNews.class);

    private record Matter(String kind, String subject) {}

    private final Set<Matter> open = new LinkedHashSet<>();

    /** What is wrong now. */
    void post(List<Problem> problems) {
        Set<Matter> now = new LinkedHashSet<>();
        for (Problem problem : problems) {
            Matter matter = new Matter(problem.kind(), problem.subject());
            now.add(matter);
            if (open.add(matter)) {
                LOG.warn("{}", problem.message());
            }
        }
        for (Matter matter : List.copyOf(open)) {
            if (!now.contains(matter)) {
                open.remove(matter);
                LOG.info("{}", resolved(matter));
            }
        }
    }

    private static String resolved(Matter matter) {
        return switch (matter.kind()) {
            case Problem.BACKUP ->
                    "the scheduled backup of volume '%s' has no problem any more"
                            .formatted(matter.subject());
            case Problem.NO_RUNNER -> "no backup schedule lacks a runner any more";
            default -> "server '%s' is no longer %s".formatted(matter.subject(), matter.kind());
        };
    }
}
