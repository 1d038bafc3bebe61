package io.ashlar.metadata.model;

import java.util.stream.IntStream;

/**
 * The settings of a backup job. They contain no secret, because the tables can be exported as text.
 *
 * @param store the location of the backup store: a bucket, or a directory on the machines that run
 *     the job
 * @param keyFile the path of the store's encryption key on the machines that run the job; empty if
 *     the store is not encrypted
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

        /** Whether one of the numbers is negative. */
        public boolean isNegative() {
            return IntStream.of(last, hourly, daily, weekly, monthly).anyMatch(count -> count < 0);
        }
    }
}
