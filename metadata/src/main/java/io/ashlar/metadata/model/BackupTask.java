package io.ashlar.metadata.model;

/**
 * The settings of a backup job. They contain no secret, because the tables can be exported as text.
 *
 * @param store a directory on the runners, or a bucket
 * @param keyFile the path of the store's key on the runners; empty if the store is not encrypted
 * @param keep the retention policy, applied after a successful run
 */
public record BackupTask(String store, String keyFile, Keep keep) {
    /**
     * A retention policy: the number of most recent backups to keep, and the number of hours, days,
     * weeks and months for which to keep one backup each.
     */
    public record Keep(int last, int hourly, int daily, int weekly, int monthly) {
        /** Keeps every backup. */
        public static final Keep ALL = new Keep(0, 0, 0, 0, 0);
    }
}
