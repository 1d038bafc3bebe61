package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cluster.Progress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Copies backups from one store to another, which may have another key. It can be repeated after
 * any failure. Used by one thread.
 */
public final class StoreCopy {

    /** What has been done so far. Backups are named {@code VOLUME@NAME}. */
    public static final class Result {
        final Set<String> copied = new TreeSet<>();
        final Set<String> inTarget = new HashSet<>();
        final Map<String, String> failed = new TreeMap<>();
        final Map<Root.Identity, Backup> newest = new LinkedHashMap<>();
        long bytes;

        public List<String> copied() {
            return List.copyOf(copied);
        }

        /** Counts the backups that the target had already. */
        public int present() {
            return inTarget.size() - copied.size();
        }

        /** The reason for each backup or volume that was not copied. */
        public Map<String, String> failed() {
            return failed;
        }

        /** For each volume, the last backup of the source's last timeline that the target has. */
        public List<Backup> newest() {
            return List.copyOf(newest.values());
        }

        /** The bytes that were written for the copied backups. */
        public long bytes() {
            return bytes;
        }
    }

    /** The failures after which other volumes can still be copied. */
    private static final Set<ErrorCode> OF_ONE_VOLUME =
            Set.of(
                    ErrorCode.CORRUPT,
                    ErrorCode.INVALID,
                    ErrorCode.WRONG_VERSION,
                    ErrorCode.HELD,
                    ErrorCode.CONFLICT);

    private final Backups source;
    private final Backups target;
    private final UUID holdId;
    private final Supplier<Progress> newProgress;
    private final Result result = new Result();

    /**
     * Checks the stores.
     *
     * @param holdId the same for all copies to this target, so that each releases the hold that a
     *     killed one has left in the source
     */
    public StoreCopy(Backups source, Backups target, UUID holdId, Supplier<Progress> newProgress) {
        if (source.key().isPresent() && target.key().isEmpty()) {
            throw StorageException.invalid(
                    "the source is encrypted, so the target needs a key: use a registered store that has one, or add --target-key FILE");
        }
        target.key()
                .ifPresent(key -> {
                    key.requireSecret();
                    key.requireOneLine();
                });
        source.marker().requireNoOther();
        target.marker().requireNoOther();
        StoreChecks.requireDifferent(source.objects(), target.objects());
        this.source = source;
        this.target = target;
        this.holdId = holdId;
        this.newProgress = newProgress;
    }

    /**
     * Copies the backups of these volumes that the target lacks. The clusters' records come first,
     * so that a restore from an incomplete copy reports the missing volumes.
     *
     * @throws StorageException if a store fails as a whole
     */
    public Result run(List<String> volumes) {
        source.clusterObjects().copyTo(target.clusterObjects(), source.warnings());
        source.tableExports().copyTo(target.tableExports(), source.warnings());
        for (String volume : volumes) {
            result.failed.remove(volume);
            try {
                VolumeStore from = source.store(volume);
                List<String> listed = copy(from);
                if (!listed.containsAll(Roots.names(from))) { // made meanwhile
                    var _ = copy(from);
                }
            } catch (StorageException e) {
                if (!OF_ONE_VOLUME.contains(e.code())) {
                    throw e;
                }
                result.failed.put(volume, String.valueOf(e.getMessage()));
            }
        }
        return result;
    }

    private List<String> copy(VolumeStore from) {
        return new VolumeCopy(from, target.store(from.volume()), holdId, newProgress, result).run();
    }
}
