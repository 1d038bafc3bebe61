package io.ashlar.ops.health;

import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.metadata.raft.PeerSurvey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Polls the states of the metadata peers, at most every four seconds and without blocking the
 * caller. While a poll is in progress, callers get the previous poll's result. A poll ends when all
 * peers have answered or it times out. Not thread-safe.
 */
public final class GroupWatch {

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final MetadataGroup group;
    private Optional<PeerSurvey> survey = Optional.empty();
    private long began;
    private List<PeerState> last = List.of();

    /** Creates the watch. The first poll starts with the first call of {@link #peers}. */
    public GroupWatch(MetadataGroup group) {
        this.group = group;
    }

    /** The last known state of each peer; empty until the first poll ends. */
    public List<PeerState> peers() {
        boolean late = System.nanoTime() - began > POLL_NANOS;
        survey.filter(s -> late || s.over().isDone()).ifPresent(s -> last = s.peers());
        if (survey.isEmpty() || late) {
            survey = Optional.of(group.survey());
            began = System.nanoTime();
        }
        return last;
    }
}
