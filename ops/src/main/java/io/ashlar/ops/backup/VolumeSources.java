package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Polling;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.SourceStatus.State;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.store.BackupHold;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.volume.BlockedCopies;
import io.ashlar.ops.volume.RestoreHolds;
import io.ashlar.ops.volume.VolumeDeletion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Finds, starts, changes and abandons the external sources of volumes. */
public record VolumeSources(ClusterAccess cluster) {

    /** How long the runners may fail to open a new source. Each of several gets a few seconds. */
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(12);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /** Lists all sources. */
    public static List<SourceStatus> list(MetadataClient metadata) {
        return ask(metadata, Optional.empty());
    }

    /** Returns the source of a volume, also after its copy has ended. */
    public Optional<SourceStatus> find(VolumeId volume) {
        return ask(cluster, Optional.of(volume)).stream().findFirst();
    }

    private static List<SourceStatus> ask(MetadataClient metadata, Optional<VolumeId> volume) {
        return metadata.ask(new Query.ListSources(volume), Answer.Sources.class).sources();
    }

    /**
     * Returns the source from which a volume still reads.
     *
     * @throws StorageException {@code NOT_FOUND} if it has none
     */
    public SourceStatus require(String name) {
        return find(cluster.volume(name).volume().id())
                .filter(source -> source.state() != State.ENDED)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "volume '%s' has no external source".formatted(name)));
    }

    /**
     * Waits until a runner serves a new volume's source. If none can, a volume that the caller has
     * just created is deleted, unless it has a client. After any other failure it stays, and its
     * copy continues.
     *
     * @throws StorageException {@code UNAVAILABLE} with the runner's failure
     */
    public void awaitStart(VolumeRow volume, boolean created, Consumer<String> warnings) {
        Polling polling = new Polling();
        Optional<Polling> failing = Optional.empty();
        while (true) {
            Optional<SourceStatus> source =
                    find(volume.id()).filter(found -> found.state() != State.ENDED);
            if (source.isEmpty()) {
                VolumeRow now = cluster.volume(volume.name(), volume.id()).volume();
                if (MissingData.ABANDONED.equals(now.labels().get(MissingData.LABEL))) {
                    requireAllData(now);
                }
                return;
            }
            SourceProgress progress = source.get().row().progress();
            if (source.get().state() == State.COPYING || !progress.isNew()) {
                return;
            }
            boolean fails = !progress.failure().isEmpty();
            failing = fails ? failing.or(() -> Optional.of(new Polling())) : failing;
            if (polling.exceeds(START_TIMEOUT)
                    || (fails && failing.orElseThrow().exceeds(FAILURE_TIMEOUT))) {
                throw created
                        ? discard(volume, source.get(), warnings)
                        : new StorageException(ErrorCode.UNAVAILABLE, startFailure(source.get()));
            }
            cluster.checkNotCancelled();
            polling.pause();
        }
    }

    private static String startFailure(SourceStatus source) {
        String failure = source.row().progress().failure();
        return failure.isEmpty()
                ? "no runner has opened the source within %d s: check that one of this version runs"
                        .formatted(START_TIMEOUT.toSeconds())
                : "runner '%s' cannot serve the source: %s".formatted(source.runnerName(), failure);
    }

    /** Deletes a volume that could never be read, and returns the reason. */
    private StorageException discard(
            VolumeRow volume, SourceStatus source, Consumer<String> warnings) {
        String reason = startFailure(source);
        try {
            deleteEvenIfProtected(volume);
            // A tenant's volume can be undeleted, and needs its backup until it is purged.
            find(volume.id())
                    .filter(left -> left.state() == State.ENDED)
                    .ifPresent(left -> remove(left.row(), warnings));
            return new StorageException(ErrorCode.UNAVAILABLE, reason);
        } catch (StorageException e) {
            return new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "%s; volume '%s' may be left: %s"
                            .formatted(reason, volume.name(), e.getMessage()),
                    e);
        }
    }

    private void deleteEvenIfProtected(VolumeRow volume) {
        String name = cluster.volume(volume.name(), volume.id()).volume().name();
        Map<String, String> stored = cluster.storedSettings(volume.id());
        if (!stored.isEmpty()) {
            VolumeSettings unprotected =
                    VolumeSettings.DEFAULTS.only(
                            setting -> setting == VolumeSetting.DELETE_PROTECTION);
            cluster.submit(
                    new Command.ChangeSettings(name, unprotected.toText()), Answer.Volume.class);
        }
        try {
            VolumeDeletion.discard(
                    cluster,
                    new Command.DeleteVolume(name, /* force= */ false).expecting(volume.id()));
        } catch (StorageException e) {
            if (!stored.isEmpty()) {
                cluster.submit(new Command.ChangeSettings(name, stored), Answer.Volume.class);
            }
            throw e;
        }
    }

    /**
     * Cleans up after a source that its volume no longer needs.
     *
     * @return why the backup's hold was not released. The source's row then stays
     */
    public Optional<String> cleanUp(SourceRow row) {
        InstantRestore.copyEnded(cluster, row);
        List<String> warnings = new ArrayList<>();
        // A repeated restore of a cluster holds the backup under the same id.
        if (!RestoreHolds.mayBeRecorded(cluster, row.id())) {
            RestoreHolds.release(cluster, row.id(), row.source(), warnings::add);
        }
        if (warnings.isEmpty()) {
            cluster.submit(new Command.RemoveSource(row.volume()), Answer.Done.class);
        }
        return warnings.stream().findFirst();
    }

    /** Does a runner's cleanup, for a source that no runner can reach. */
    private void remove(SourceRow row, Consumer<String> warnings) {
        cleanUp(row)
                .ifPresent(warning -> {
                    warnings.accept(warning);
                    cluster.submit(new Command.RemoveSource(row.volume()), Answer.Done.class);
                });
    }

    /**
     * Waits until a volume has all its data.
     *
     * @throws StorageException {@code CORRUPT} if the source is damaged, or data was skipped or
     *     abandoned; {@code UNAVAILABLE} after the timeout, or if the copy stalls
     */
    public void awaitCopy(String name, Wait wait, Progress progress) {
        VolumeView view = cluster.volume(name);
        VolumeId id = view.volume().id();
        String shown = "";
        try {
            while (view.volume().hasSource()) {
                new BlockedCopies(cluster, cluster.serverDetails()).checkVolume(view);
                for (SourceStatus source : find(id).stream().toList()) {
                    String failure = source.row().progress().failure();
                    if (failure.isEmpty()) {
                        progress.show(source.row().percent() / 100.0, source.row().totalBytes());
                    } else if (!failure.equals(shown)) {
                        progress.waits(failure);
                    }
                    shown = failure;
                }
                if (!wait.enabled()) {
                    throw new StorageException(
                            ErrorCode.UNAVAILABLE,
                            "volume '%s' still needs its source".formatted(name));
                }
                wait.pause("the copy of volume '" + name + "'");
                view = cluster.volume(name, id);
            }
        } finally {
            progress.end();
        }
        requireAllData(view.volume());
    }

    private static void requireAllData(VolumeRow volume) {
        MissingData.describe(volume)
                .ifPresent(missing -> {
                    throw new StorageException(ErrorCode.CORRUPT, missing);
                });
    }

    /** Makes an instant restore continue from another store, and holds the backup there. */
    public void moveToStore(
            SourceStatus source, BackupStoreAccess store, Consumer<String> warnings) {
        SourceRow row = source.row();
        RewriteSource before = row.source();
        String location = StoreLocation.of(store.location());
        store.use(
                cluster,
                warnings,
                backups -> {
                    try (BackupHold hold =
                            backups.hold(
                                    OpenSource.find(backups, before),
                                    row.id(),
                                    holdOwner(source.volumeName()))) {
                        hold.warning().ifPresent(warnings);
                        return true;
                    }
                });
        change(
                source,
                Copy.of(RewriteSource.class, before)
                        .with(RewriteSource::store, location)
                        .with(RewriteSource::keyFile, store.recordedKeySource())
                        .build());
    }

    /** Returns the owner that a store shows for the hold of an instant restore. */
    public static String holdOwner(String volume) {
        return "an instant restore to volume '" + volume + "'";
    }

    /** Makes the damaged blocks of a backup read as zeros. */
    public void skipUnreadable(SourceStatus source) {
        RewriteSource before = source.row().source();
        if (before.kind() != RewriteSource.Kind.RESTORE) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "only an instant restore can skip damage: overwrite or discard the unreadable range instead");
        }
        change(
                source,
                Copy.of(RewriteSource.class, before)
                        .with(RewriteSource::skipUnreadable, true)
                        .build());
    }

    /** Records another way to a source. The runner checks that it leads to the same content. */
    void change(SourceStatus source, RewriteSource next) {
        cluster.submit(new Command.ChangeSource(source.row().volume(), next), Answer.Done.class);
    }

    /**
     * Makes the data that a volume has not copied read as zeros, and forgets its source. If the
     * backup's hold cannot be released, that is a warning.
     *
     * @param name the source's {@link SourceStatus#label}
     */
    public void abandon(String name, Consumer<String> warnings) {
        SourceStatus source =
                list(cluster).stream()
                        .filter(one -> one.label().equals(name))
                        .findFirst()
                        .orElseGet(() -> require(name));
        if (source.state() != State.ENDED && cluster.findVolume(source.volumeName()).isPresent()) {
            // With the second label, a repeated restore would report the volume as complete.
            cluster.submit(
                    new Command.SetLabels(
                            source.volumeName(),
                            Map.of(MissingData.LABEL, MissingData.ABANDONED),
                            Set.of(Labels.RESTORING)),
                    Answer.Volume.class);
        }
        cluster.submit(new Command.AbandonSource(source.row().volume()), Answer.Done.class);
        remove(source.row(), warnings);
    }
}
