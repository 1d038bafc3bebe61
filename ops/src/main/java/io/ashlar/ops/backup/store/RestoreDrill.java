package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Restores the newest backup of a volume to a temporary volume, reads that back, and compares the
 * two. The restore is the one that users run: it checks every frame against the checksum or
 * authentication tag that was stored with it. One thread calls it.
 *
 * @param owner describes the drill in the hold that keeps its backup from being pruned
 * @param targets creates the temporary volume for a backup
 */
public record RestoreDrill(
        Backups backups, UUID holdId, String owner, Function<Backup, DrillTarget> targets) {
    /** How often the newest backup is chosen, because a pruning may delete it before it is held. */
    private static final int ATTEMPTS = 3;

    /**
     * The volume whose backup is restored.
     *
     * @param names its name, and the former names under which its backups may be stored
     * @param savedMillis the time of a snapshot that the cluster has recorded as stored. An older
     *     backup is no substitute for that one
     */
    public record Subject(
            ClusterId cluster, VolumeId volume, List<String> names, long savedMillis) {}

    /** A drill has found that the backup is damaged or missing. */
    public static final class Damaged extends Exception {
        private Damaged(String message) {
            super(message);
        }
    }

    /**
     * Runs the drill, and returns the backup that has passed it.
     *
     * @throws StorageException if it fails for another reason than damage in the store
     */
    public Backup run(Subject subject) throws Damaged {
        for (int attempt = 1; ; attempt++) {
            Backup backup;
            BackupHold hold;
            try {
                backup = newest(subject);
                hold = backups.hold(backup, holdId, owner);
            } catch (Damaged | StorageException e) {
                if (attempt == ATTEMPTS
                        || (e instanceof StorageException failure
                                && failure.code() != ErrorCode.NOT_FOUND)) {
                    throw e;
                }
                continue;
            }
            try {
                check(backup);
                return backup;
            } finally {
                hold.release();
            }
        }
    }

    private Backup newest(Subject subject) throws Damaged {
        Root.Identity identity =
                new Root.Identity(subject.cluster.toString(), subject.volume.value());
        for (String name : subject.names) {
            Backups.Listing listing = backups.listing(Optional.of(name));
            List<Backup> own =
                    listing.backups().stream()
                            .filter(backup -> Root.identity(backup).equals(identity))
                            .toList();
            long newestMillis =
                    own.stream()
                            .mapToLong(Backup::atMillis)
                            .max()
                            .orElse(subject.savedMillis - 1000);
            for (Backups.Unreadable root : listing.unreadable()) {
                if (BackupReader.isNamedLater(root, newestMillis)) {
                    throw new Damaged(root.description());
                }
            }
            if (!own.isEmpty() && newestMillis >= subject.savedMillis) {
                return own.getLast();
            }
        }
        throw new Damaged(
                "backup '%s@%s' is missing from the store"
                        .formatted(
                                subject.names.getFirst(),
                                Backups.nameAt(Instant.ofEpochMilli(subject.savedMillis))));
    }

    private void check(Backup backup) throws Damaged {
        try (DrillTarget volume = targets.apply(backup)) {
            Recording restored = new Recording(volume, backup.size());
            backups.restoreTo(backup, restored, false, _ -> {});
            ContentChecksum read = new ContentChecksum(backup.size());
            onVolume(
                    () -> volume.readAll((offset, data) -> read.add(offset, data, 0, data.length)));
            compare(backup, restored.written, read);
        } catch (StorageException e) {
            if (VolumeStore.isDamage(e)) {
                requireIntact(backup);
            }
            throw e;
        }
    }

    /**
     * A restore stops at the first damaged pack. The verification finds and records all of them, so
     * that the next backup reuses none.
     */
    private void requireIntact(Backup backup) throws Damaged {
        for (Backups.Checked checked : backups.verify(List.of(backup))) {
            List<String> damage = checked.damage();
            if (!damage.isEmpty()) {
                throw new Damaged(
                        "backup '%s' is damaged: %s%s"
                                .formatted(
                                        backup.fullName(),
                                        damage.getFirst(),
                                        damage.size() > 1 ? " (and more)" : ""));
            }
        }
    }

    private static void compare(Backup backup, ContentChecksum written, ContentChecksum read) {
        if (written.bytes() != backup.data()) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "backup '%s' has %s bytes of data, but its restore wrote %s"
                            .formatted(backup.fullName(), backup.data(), written.bytes()));
        }
        written.firstDifference(read)
                .ifPresent(offset -> {
                    throw new StorageException(
                            ErrorCode.CONFLICT,
                            "the volume that was restored from backup '%s' differs from it between the offsets %s and %s"
                                    .formatted(
                                            backup.fullName(),
                                            offset,
                                            Math.min(backup.size(), offset + Leaf.BYTES)));
                });
    }

    /** Keeps an error of the temporary volume from being taken for damage in the store. */
    private static void onVolume(Runnable request) {
        try {
            request.run();
        } catch (StorageException e) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE, "the temporary volume failed: " + e.getMessage(), e);
        }
    }

    /** Passes the writes of a restore to the volume, and computes their checksums. */
    private static final class Recording implements RestoreTarget {
        private final RestoreTarget volume;
        private final long sizeBytes;
        private volatile ContentChecksum written;

        Recording(RestoreTarget volume, long sizeBytes) {
            this.volume = volume;
            this.sizeBytes = sizeBytes;
            this.written = new ContentChecksum(sizeBytes);
        }

        @Override
        public void begin() {
            written = new ContentChecksum(sizeBytes);
        }

        @Override
        public void write(long offset, byte[] data, int from, int count) {
            written.add(offset, data, from, count);
            onVolume(() -> volume.write(offset, data, from, count));
        }

        @Override
        public void flush() {
            onVolume(volume::flush);
        }
    }
}
