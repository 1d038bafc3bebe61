package io.ashlar.metadata.raft.leader;

import io.ashlar.metadata.model.Problem;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each problem of a server or backup schedule when it appears, and again when it is resolved.
 * Not thread-safe.
 */
public final class ProblemLogger {

    private static final Logger LOG = LoggerFactory.getLogger(ProblemLogger.class);

    private record Key(String kind, String subject) {}

    private final Set<Key> open = new LinkedHashSet<>();

    /** Compares the current problems with those of the last call. */
    public void update(List<Problem> problems) {
        Set<Key> now = new LinkedHashSet<>();
        for (Problem problem : problems) {
            Key key = new Key(problem.kind(), problem.subject());
            now.add(key);
            if (open.add(key)) {
                LOG.warn("{}", problem.message());
            }
        }
        for (Key key : List.copyOf(open)) {
            if (!now.contains(key)) {
                open.remove(key);
                LOG.info("{}", resolved(key));
            }
        }
    }

    private static String resolved(Key key) {
        return switch (key.kind()) {
            case Problem.BACKUP ->
                    "the scheduled backup of volume '%s' no longer has a problem"
                            .formatted(key.subject());
            case Problem.SLOW_DEVICE ->
                    "server '%s' no longer has a slow device".formatted(key.subject());
            case Problem.WAITS_FOR_SPACE ->
                    "volume '%s' no longer waits for space".formatted(key.subject());
            case Problem.COPY_STALLED ->
                    "volume '%s' no longer has a stalled copy".formatted(key.subject());
            case Problem.NO_RUNNER -> "no backup schedule lacks a runner any more";
            default -> "server '%s' is no longer %s".formatted(key.subject(), key.kind());
        };
    }
}
