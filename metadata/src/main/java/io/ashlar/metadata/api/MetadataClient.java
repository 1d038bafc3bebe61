package io.ashlar.metadata.api;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeContent;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The client interface to the metadata group. Calls block, so run them on virtual threads. They
 * find the leader automatically, and retry until the client's timeout.
 */
public interface MetadataClient extends AutoCloseable {

    /**
     * Submits a command.
     *
     * @return the answer, which may be {@link Answer.Rejected}
     * @throws StorageException {@code UNAVAILABLE} if no leader answered in time. The outcome is
     *     then unknown: send the identical command again, or query the state
     */
    Answer submit(Command command);

    /**
     * Runs a query.
     *
     * @throws StorageException {@code UNAVAILABLE} if no leader answered in time
     */
    Answer ask(Query query);

    @Override
    void close();

    /**
     * Makes this client give up the rights that a role does not need, if its group checks them, and
     * returns it.
     */
    default MetadataClient limitedTo(ProcessRole role) {
        return this;
    }

    /** Submits a command, and throws a rejection as a {@link StorageException}. */
    default <A extends Answer> A submit(Command command, Class<A> expected) {
        return Rejections.expect(submit(command), expected);
    }

    /** Runs a query, and throws a rejection as a {@link StorageException}. */
    default <A extends Answer> A ask(Query query, Class<A> expected) {
        return Rejections.expect(ask(query), expected);
    }

    /** Reads the cluster's id. */
    default ClusterId clusterId() {
        return ask(new Query.ShowStatus(true), Answer.Status.class).cluster();
    }

    /** Lists the servers and their devices. */
    default Answer.Servers listServers() {
        return ask(new Query.ListServers(), Answer.Servers.class);
    }

    /** Lists the servers, with their reports and problems. */
    default Answer.Servers serverDetails() {
        return ask(new Query.ListServers(true), Answer.Servers.class);
    }

    /** Returns a reader that lists volumes page by page. */
    default VolumePages volumePages() {
        return new VolumePages(query -> ask(query, Answer.Volumes.class));
    }

    /** Lists all volumes, with their health if {@code health} is set. */
    default Answer.Volumes volumes(boolean health) {
        return volumePages().all(health);
    }

    /** Reads a volume by name. */
    default VolumeView volume(String name) {
        return ask(new Query.ShowVolume(name), Answer.Volume.class).view();
    }

    /** Reads a volume by id, even a deleted one that is kept. */
    default VolumeView volume(VolumeId id) {
        return ask(new Query.ReadVolume(id), Answer.Volume.class).view();
    }

    /**
     * Reads a volume by name again.
     *
     * @throws StorageException {@code CONFLICT} if another volume has taken the name
     */
    default VolumeView volume(String name, VolumeId expected) {
        VolumeView view = volume(name);
        if (!view.volume().id().equals(expected)) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "another volume has taken the name '" + name + "' meanwhile");
        }
        return view;
    }

    /** Reads a volume by name for its snapshots, which may have outlived it. */
    default VolumeView volumeOrRetained(String name) {
        return ask(new Query.ShowVolume(name, true), Answer.Volume.class).view();
    }

    /** Returns a snapshot of a view with all its points, which its mark and its data need. */
    default SnapshotRow withAllPoints(SnapshotRow row) {
        return AbridgedViews.complete(row, query -> ask(query, Answer.class));
    }

    /** Runs a query for one volume; empty if there is no such volume. */
    default Optional<VolumeView> findView(Query query) {
        return StorageException.unless(
                ErrorCode.NOT_FOUND, () -> ask(query, Answer.Volume.class).view());
    }

    /** Reads a volume's row by name, if it exists. */
    default Optional<VolumeRow> findVolume(String name) {
        return ask(new Query.ListVolumes(false, VolumeSelection.named(name)), Answer.Volumes.class)
                .volumes()
                .stream()
                .filter(volume -> volume.name().equals(name))
                .findFirst();
    }

    /** Reads the schedules of a volume. */
    default List<AppliedSchedule> schedulesOf(VolumeId volume) {
        Query query = new Query.ListAppliedSchedules(volume);
        return ask(query, Answer.AppliedSchedules.class).schedules();
    }

    /** Reads the settings that are not in a volume's row, and differ from their defaults. */
    default Map<String, String> storedSettings(VolumeId volume) {
        Query query = new Query.ShowContents(List.of(volume));
        return ask(query, Answer.Contents.class).volumes().stream()
                .findAny()
                .map(VolumeContent::settings)
                .orElse(Map.of());
    }

    /** Reads the names of a few volumes, and omits those that no longer exist. */
    default Map<VolumeId, String> names(Collection<VolumeId> volumes) {
        Map<VolumeId, String> names = new HashMap<>();
        for (VolumeId id : Set.copyOf(volumes)) {
            findView(new Query.ReadVolume(id))
                    .ifPresent(view -> names.put(id, view.volume().name()));
        }
        return names;
    }

    /** Like {@link #names(Collection)}, but asks only for the names that are not known. */
    default Map<VolumeId, String> names(Collection<VolumeId> volumes, Map<VolumeId, String> known) {
        Map<VolumeId, String> names = new HashMap<>(known);
        names.putAll(names(volumes.stream().filter(id -> !known.containsKey(id)).toList()));
        return names;
    }

    /**
     * Whether the group may run an earlier version, which ignores the settings of a volume that it
     * does not know. If not, an answer with other settings is that of a repeated request, and the
     * volume must be left as it is.
     */
    default boolean mayIgnoreSettings() {
        return true;
    }

    /** Returns the peers of the metadata group, as ID@HOST:PORT if their ids are known. */
    default List<String> peers() {
        return ask(new Query.ShowStatus(true), Answer.Status.class).peers();
    }
}
