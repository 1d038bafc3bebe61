package io.ashlar.metadata.table;

import java.util.List;

/**
 * The versions of the stored tables. The tables keep the lowest format that their rows have ever
 * required, and a release refuses to open a format that it does not know.
 */
public enum StorageFormat {
    /** The format that every release reads. */
    ORIGINAL(1),
    /**
     * Snapshots, or other rows that the first release would lose. It could, for example, delete a
     * volume and leave its snapshots behind.
     */
    SNAPSHOTS(2),
    /** Device classes, draining devices or rules for mirrors. */
    MIRROR_RULES(3),
    /**
     * NVMe ports, publications to NVMe hosts, 4096-byte blocks, API tokens, labels or former names.
     */
    NVME_AND_API(4),
    /** Rewrites or holds, which earlier releases would not honour. */
    REWRITES(5),
    /** Quotas on stored bytes and snapshots, which earlier releases would not enforce. */
    STORAGE_QUOTAS(6),
    /**
     * Restore drills or schedules by label, which earlier releases would not run, or publications
     * that require authentication.
     */
    SELECTORS_DRILLS_AND_AUTHENTICATION(7),
    /** Protected backup schedules or labels of snapshots, which earlier releases would ignore. */
    PROTECTION_AND_SNAPSHOT_LABELS(8),
    /** Remotes, replication groups or their tokens. */
    REPLICATION(9),
    /** Settings for deletion, and the other rows that need level 14. */
    DELETION(10),
    /** Machines, named backup stores, and the other rows that need level 15. */
    MACHINES(11),
    /** External sources, without which a volume lacks data. */
    EXTERNAL_SOURCES(12),
    /** A minimum of one copy, and the other rows that need level 17. */
    SAFE_DEFAULTS(13);

    private final int number;

    StorageFormat(int number) {
        this.number = number;
    }

    /** Returns the number under which the format is stored. */
    public int number() {
        return number;
    }

    /** Returns the highest format that this release reads. */
    public static StorageFormat latest() {
        return List.of(values()).getLast();
    }
}
