package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Closes the client connections of a volume when the metadata group requests it, so that the
 * clients reconnect. The group repeats a request in every heartbeat reply until this server
 * acknowledges it, even if the group's leader changes. This class ignores the repetitions, and acts
 * on each request only once. Used by one thread.
 */
public final class Reconnections {

    /** How many request numbers are remembered; more than are ever outstanding at once. */
    private static final int REMEMBERED = 1024;

    private final Consumer<VolumeId> reconnect;
    private final SequencedSet<Long> handled = new LinkedHashSet<>();
    private List<Long> outstanding = List.of();

    /**
     * Creates a handler that calls {@code reconnect} for each volume whose clients must reconnect.
     */
    public Reconnections(Consumer<VolumeId> reconnect) {
        this.reconnect = reconnect;
    }

    /** Handles the requests in a heartbeat reply. */
    public void heard(List<Answer.Reconnect> wanted) {
        for (Answer.Reconnect one : wanted) {
            if (handled.add(one.number())) {
                reconnect.accept(one.volume());
            }
        }
        outstanding = wanted.stream().map(Answer.Reconnect::number).toList();
        while (handled.size() > REMEMBERED) {
            handled.removeFirst();
        }
    }

    /** Returns the handled requests that the next heartbeat must acknowledge. */
    public List<Long> done() {
        return outstanding;
    }
}
