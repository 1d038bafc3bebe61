package io.ashlar.metadata.model;

/**
 * What a backup job does with its snapshots. It holds no secret: the tables are exported as text.
 *
 * @param store a directory of the runners, or a bucket
 * @param keyFile path of the store's key on the runners; empty if the store is not encrypted
 * @param keep which backups remain after a successful run
 */
public record BackupTask(String store, String keyFile, Keep keep) {
    /** How many of the newest backups remain, and of how many hours, days, weeks and months one. */
    public record Keep(int last, int hourly, int daily, int weekly, int monthly) {
        /** No retention: nothing is pruned. */
        public static final Keep ALL = new Keep(0, 0, 0, 0, 0);
    }
}
