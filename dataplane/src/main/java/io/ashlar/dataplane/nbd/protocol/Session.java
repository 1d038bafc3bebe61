package io.ashlar.dataplane.nbd.protocol;

import java.util.List;
import java.util.stream.IntStream;

/**
 * What client and server agreed on before transmission.
 *
 * @param export the export's name as the client gave it
 * @param dialect the form of messages
 * @param contexts the metadata contexts selected; their ids count from 1
 * @param access what the client may do
 */
public record Session(String export, Dialect dialect, List<String> contexts, Access access) {

    /** The id of {@code base:allocation}, if it was selected: it comes first. */
    public static final int ALLOCATION = 1;

    /** Copies the list. */
    public Session {
        contexts = List.copyOf(contexts);
    }

    /** Whether there is any context. */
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
