package io.ashlar.dataplane.nbd.protocol;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The parameters that a handshake has negotiated for the transmission phase.
 *
 * @param export the export name as the client sent it
 * @param dialect the format of requests and replies
 * @param contexts the selected metadata contexts, whose ids count from 1
 * @param access the client's level of access to the export
 */
public record Session(String export, Dialect dialect, List<String> contexts, Access access) {

    /**
     * The id of {@code base:allocation} if that context was selected, because it is always listed
     * first.
     */
    public static final int ALLOCATION = 1;

    /** Copies the list. */
    public Session {
        contexts = List.copyOf(contexts);
    }

    /** Returns whether any metadata context was selected. */
    public boolean blockStatus() {
        return !contexts.isEmpty();
    }

    public String context(int id) {
        return contexts.get(id - 1);
    }

    public List<Integer> contextIds() {
        return IntStream.rangeClosed(1, contexts.size()).boxed().toList();
    }
}
