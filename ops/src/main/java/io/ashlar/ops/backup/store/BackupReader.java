package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.model.MissingData;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Verifies and restores the backups of one volume. It takes no lock and works on a read-only store.
 * Another command that prunes the store at the same time may therefore move a backup's data or
 * delete the backup. This class detects both cases, and does not report them as damage.
 */
record BackupReader(VolumeStore store) {
    private static final Pattern DATED =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d-\\d\\d-\\d\\dZ");

    /** The backup with this name, or the newest. */
    Backup find(Optional<String> name, Optional<ClusterId> own, Takeovers takeovers) {
        Roots roots = Roots.read(store);
        if (name.map(wanted -> !roots.contains(wanted)).orElse(roots.listed().isEmpty())) {
            store.suggestRewind();
        }
        return name.map(wanted -> named(roots, VolumeStore.checked(wanted)))
                .orElseGet(() -> history(roots, own, takeovers).getLast().backup());
    }

    private Backup named(Roots roots, String name) {
        roots.damaged(name)
                .ifPresent(root -> {
                    throw new StorageException(ErrorCode.CORRUPT, root.description());
                });
        return roots.named(name)
                .map(Root::backup)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "there is no backup '%s@%s'".formatted(store.volume(), name)));
    }

    /**
     * Returns the backups of the volume that the name stands for, the oldest first.
     *
     * @throws StorageException if that is ambiguous, or if a damaged backup may be the newest
     */
    private List<Root> history(Roots roots, Optional<ClusterId> own, Takeovers takeovers) {
        if (roots.readable().isEmpty()) {
            throw roots.unreadable().isEmpty()
                    ? Roots.noBackup(store.volume())
                    : new StorageException(
                            ErrorCode.CORRUPT, roots.unreadable().getLast().description());
        }
        Root newest = roots.readable().getLast();
        // Without a cluster, only a takeover shows that the newest volume is no trial.
        boolean succeedsAll =
                own.isEmpty()
                        && Chain.of(store, takeovers, roots, newest).roots().size()
                                == roots.readable().size();
        List<Root> history = succeedsAll ? roots.of(newest.identity()) : roots.ofOneVolume(own);
        requireNoneLater(roots.unreadable(), history.getLast().backup(), store::warn);
        return history;
    }

    /** Fails if one of these damaged backups may be newer than the newest readable one. */
    static void requireNoneLater(
            List<Backups.Unreadable> damaged, Backup newest, Consumer<String> warnings) {
        String readable = "the newest readable backup is '%s'".formatted(newest.fullName());
        for (Backups.Unreadable root : damaged) {
            if (isNamedLater(root, newest.atMillis())) {
                throw new StorageException(
                        ErrorCode.CORRUPT,
                        "%s; %s: specify that name to use it"
                                .formatted(root.description(), readable));
            }
            warnings.accept(root.description() + "; " + readable);
        }
    }

    /** Whether a damaged backup is named after a time that is later than this one. */
    static boolean isNamedLater(Backups.Unreadable root, long millis) {
        return DATED.matcher(root.name()).matches()
                && root.name().compareTo(Backups.nameAt(Instant.ofEpochMilli(millis))) > 0;
    }

    /**
     * Reads a backup's root again. Its map may have moved.
     *
     * @throws StorageException {@code NOT_FOUND} if the backup was deleted
     */
    Root requireCurrent(Backup backup) {
        return currentRoot(backup)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "backup '" + backup.fullName() + "' was deleted meanwhile"));
    }

    /** Reads a backup's description from the store again; empty if the backup was deleted. */
    private Optional<Backup> current(Backup backup) {
        return currentRoot(backup).map(Root::backup);
    }

    Optional<Root> currentRoot(Backup backup) {
        Optional<Root> now = Roots.read(store, backup.name(), true);
        if (now.isEmpty() && store.readIfPresent(store.label()).isEmpty()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the backups of '%s' have disappeared from the store: is its disk still mounted?"
                            .formatted(store.volume()));
        }
        return now.filter(root -> root.isVersionOf(backup));
    }

    /** Verifies backups. The result omits those that were deleted during the verification. */
    List<Backups.Checked> verify(List<Backup> backups) {
        return verify(backups, new Verification(store)::run);
    }

    /** Like {@link #verify(List)}, with a verification that may read less. */
    List<Backups.Checked> verify(
            List<Backup> backups, Function<List<Backup>, List<Backups.Checked>> verification) {
        List<Backups.Checked> results = new ArrayList<>();
        StoredPacks packs = StoredPacks.list(store);
        for (Backups.Checked read : verification.apply(backups)) {
            Backups.Checked checked =
                    new Backups.Checked(
                            read.backup(),
                            Stream.concat(
                                            packs.describeArchived(read.backup()).stream(),
                                            read.damage().stream())
                                    .toList());
            Optional<Backup> now =
                    checked.damage().isEmpty()
                            ? Optional.of(checked.backup())
                            : current(checked.backup());
            if (now.isEmpty()) {
                store.warn(
                        "backup '%s@%s' was deleted while it was verified"
                                .formatted(store.volume(), checked.backup().name()));
            } else if (now.get().equals(checked.backup())) {
                results.add(checked);
            } else {
                results.addAll(verify(List.of(now.get()), verification));
            }
        }
        StoredPacks.markUnreadable(store);
        return results;
    }

    /** Restores a backup, and returns the unreadable ranges that were skipped. */
    List<MissingData.Range> restore(
            Backup backup, RestoreTarget target, boolean skipUnreadable, DoubleConsumer progress) {
        int known = store.unreadablePacks().size();
        Restoration restoration = new Restoration(store, backup, target, skipUnreadable, progress);
        List<MissingData.Range> skipped;
        try {
            skipped = restoration.run();
        } catch (StorageException e) {
            if (restoration.flushFailed() || store.unreadablePacks().size() == known) {
                throw e; // the target or the store as a whole has failed
            }
            return restore(moved(backup).orElseThrow(() -> e), target, skipUnreadable, progress);
        }
        return skipped.isEmpty()
                ? skipped
                : moved(backup)
                        .map(now -> restore(now, target, skipUnreadable, progress))
                        .orElse(skipped);
    }

    /**
     * Checks, after a failed read, whether a pruning has moved the backup's data. Returns the
     * backup with its new map if so, or empty if the backup is really damaged.
     */
    private Optional<Backup> moved(Backup backup) {
        Backup now =
                current(backup)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND,
                                        "backup '%s@%s' was deleted while it was restored"
                                                .formatted(store.volume(), backup.name())));
        StoredPacks.markUnreadable(store);
        return Optional.of(now).filter(_ -> !now.equals(backup));
    }
}
