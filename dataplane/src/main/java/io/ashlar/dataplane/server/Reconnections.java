package io.ashlar.dataplane.server;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Closes clients' connections to a volume when the metadata group says so: once for each request,
 * though it is told again and again, and by a new leader anew. For one thread.
 */
final class Reconnections {

    /** More than anybody asks for while the group still tells of the first. */
    private static final int REMEMBERED = 1024;

    private final Consumer<VolumeId> reconnect;
    private final SequencedSet<Long> handled = new LinkedHashSet<>();
    private List<Long> outstanding = List.of();

    /** Calls {@code reconnect} for a volume whose clients are to connect anew. */
    Reconnections(Consumer<VolumeId> reconnect) {
        this.reconnect = reconnect;
    }

    /** What the answer to a heartbeat says. */
    void heard(List<Answer.Reconnect> wanted) {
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

    /** Requests that were heeded and that the group still waits for. */
    List<Long> done() {
        return outstanding;
    }
}
