package io.ashlar.metadata.model;

import java.util.List;

/**
 * The objects in the answer to a command, from which that answer can be built again.
 *
 * @param ids the id of the volume, schedule or job; for snapshots, a volume id and a snapshot id
 *     for each
 */
public record RequestResult(Kind kind, List<Long> ids) {

    /** The result of a command that is answered with {@code Done}. */
    public static final RequestResult DONE = new RequestResult(Kind.DONE, List.of());

    /** The kind of answer. */
    public enum Kind {
        DONE,
        VOLUME,
        /** A volume that was already deleted, but had kept its snapshots. */
        RETAINED_VOLUME,
        SNAPSHOTS,
        SCHEDULE,
        JOB
    }

    /** Copies the list. */
    public RequestResult {
        ids = List.copyOf(ids);
    }
}
