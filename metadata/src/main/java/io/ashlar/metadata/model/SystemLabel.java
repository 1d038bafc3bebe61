package io.ashlar.metadata.model;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.replication.ReplicationRow;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The labels in which Ashlar keeps state. The command line and the API refuse to change them. Add
 * none: new state belongs in a {@link VolumeSetting} or a table.
 */
public enum SystemLabel {
    /** Stores {@link VolumeSetting#COMPRESSION}. */
    COMPRESSION("ashlar.io/compression"),
    /** Describes the volume's unfinished rewrite. */
    REWRITING("ashlar.io/rewriting"),
    /** Names the volume's replication group. */
    REPLICATION(ReplicationRow.LABEL),
    /** The id of the request that has created the volume, until its restore is complete. */
    RESTORING("ashlar.io/restoring"),
    /** That id afterwards. */
    RESTORED_BY("ashlar.io/restored-by"),
    /** The id of the group for which a replica was created. */
    REPLICA_OF("ashlar.io/replica-of"),
    /** The request and the point for which {@code replication test} has created a clone. */
    REPLICATION_TEST("ashlar.io/replication-test");

    private final String key;

    SystemLabel(String key) {
        this.key = key;
    }

    public String key() {
        return key;
    }

    /** Returns the system's labels among these keys. */
    public static List<SystemLabel> among(Collection<String> keys) {
        return Stream.of(values()).filter(label -> keys.contains(label.key)).toList();
    }

    /**
     * Whether the leader refuses it. It must accept the others, which Ashlar's programs send as
     * ordinary labels.
     */
    public boolean isSetByEvents() {
        return this == REWRITING || this == REPLICATION;
    }

    /** Returns the error for a user who would change it. */
    public StorageException refusal() {
        return StorageException.invalid(
                "the label '"
                        + key
                        + "' is reserved"
                        + (this == COMPRESSION
                                ? ": use 'ashlar volume set NAME --compression zstd|off'"
                                : ""));
    }
}
