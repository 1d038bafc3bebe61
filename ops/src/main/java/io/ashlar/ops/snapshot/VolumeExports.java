package io.ashlar.ops.snapshot;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Looks up volumes and snapshots by name, and opens their NBD exports. */
public record VolumeExports(ClusterAccess cluster) {

    /**
     * Parses {@code VOLUME@NAME}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static SnapshotName parseSnapshotName(String text) {
        return SnapshotName.of(text)
                .filter(name -> !name.volume().isEmpty() && !name.snapshot().isEmpty())
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "'" + text + "' is not VOLUME@NAME, for example demo@monday"));
    }

    /** Looks up the snapshot {@code VOLUME@NAME}, or the newest snapshot of {@code VOLUME}. */
    public SnapshotSource source(String name) {
        Optional<SnapshotName> snapshot = SnapshotName.of(name);
        String volume = snapshot.map(SnapshotName::volume).orElse(name);
        VolumeView view = cluster.volumeOrRetained(volume);
        SnapshotRow row =
                snapshot.map(wanted -> taken(view, wanted))
                        .or(() ->
                                view.namedSnapshots().stream()
                                        .filter(SnapshotRow::taken)
                                        .reduce((_, last) -> last))
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND,
                                        "volume '" + volume + "' has no snapshot"));
        return source(view, row);
    }

    /** Describes a completed snapshot of a view. */
    public SnapshotSource source(VolumeView view, SnapshotRow row) {
        Predicate<VolumeView> same =
                now -> now.namedSnapshots().stream().anyMatch(other -> other.id().equals(row.id()));
        return new SnapshotSource(
                view,
                cluster.withAllPoints(row),
                export(view, view.volume().name() + "@" + row.name(), same));
    }

    /** Describes an export of a volume, preferably at its coordinator. */
    public BulkExport export(VolumeRow volume, String name) {
        return export(
                cluster.volume(volume.name(), volume.id()),
                name,
                now -> now.volume().id().equals(volume.id()));
    }

    /** Attaches to a volume for writing. */
    public BulkClient attach(BulkExport export, VolumeId id) {
        BulkClient client = BulkClient.attach(export, List.of());
        try {
            // Check for lost writes only after attaching, which may cause the takeover that records
            // them.
            Query read = new Query.ReadVolume(id);
            if (cluster.ask(read, Answer.Volume.class).view().extents().stream()
                    .anyMatch(ExtentRow::lossUntold)) {
                client.writeThrough();
            }
            return client;
        } catch (StorageException e) {
            client.close();
            throw e;
        }
    }

    /** Whether any block of a volume is allocated and not known to be zeros. */
    public boolean hasData(String volume) {
        VolumeView view = cluster.volume(volume);
        return SnapshotSource.hasData(export(view, volume, _ -> true));
    }

    /**
     * Describes an export, with a check that it is still the same volume or snapshot. NBD
     * identifies exports by name, and a name can be reused after a deletion.
     */
    private BulkExport export(VolumeView view, String name, Predicate<VolumeView> same) {
        List<ServerRow> servers = cluster.listServers().servers();
        Query show = new Query.ShowVolume(view.volume().name(), SnapshotName.of(name).isPresent());
        Runnable confirm =
                () -> {
                    if (!same.test(
                            Answers.retryWhileUnavailable(
                                            () -> cluster.ask(show, Answer.Volume.class))
                                    .view())) {
                        throw new StorageException(
                                ErrorCode.NOT_FOUND, "'" + name + "' was deleted meanwhile");
                    }
                };
        return new BulkExport(
                Addresses.of(view, servers), name, cluster.tls(), confirm, BulkExport.TIMEOUT);
    }

    public static SnapshotRow taken(VolumeView view, SnapshotName name) {
        return view.namedSnapshots().stream()
                .filter(row -> row.name().equals(name.snapshot()) && row.taken())
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND, "there is no snapshot '" + name + "'"));
    }
}
