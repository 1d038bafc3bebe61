package io.ashlar.ops.replication;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.ops.cluster.ClusterAccess;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * This cluster, as one remote sees it. It reveals only the groups that are replicated with that
 * remote.
 */
public final class ServedCluster implements RemoteCluster {

    /** Returns the reader for a key. {@code offered} throws unless its snapshot is on offer. */
    interface Readers {
        PointReader of(Record key, Supplier<SnapshotKey> offered);
    }

    private record Wanted(String remote, String group, UUID id, long point, int volume) {}

    private final MetadataClient metadata;
    private final ReplicationGroups groups;
    private final Readers readers;
    private final String remote;

    public ServedCluster(ClusterAccess cluster, OpenPoints points, String remote) {
        this(
                cluster,
                (key, offered) ->
                        points.reader(
                                key, offered, snapshot -> NbdSnapshot.open(cluster, snapshot)),
                remote);
    }

    ServedCluster(MetadataClient metadata, Readers readers, String remote) {
        this.metadata = metadata;
        this.groups = new ReplicationGroups(metadata);
        this.readers = readers;
        this.remote = remote;
    }

    @Override
    public OfferedGroups groups() {
        Answer.Replications all = groups.all();
        return new OfferedGroups(
                all.cluster().toString(),
                all.groups().stream()
                        .map(ReplicationView::row)
                        .filter(row -> row.remote().equals(remote) && row.state().role().offers())
                        .collect(
                                Collectors.toMap(
                                        ReplicationRow::name, row -> row.id().toString())));
    }

    @Override
    public GroupOffer call(String name, PeerCall call) {
        metadata.submit(new Command.ServePeer(name, remote, call), Answer.Done.class);
        ReplicationGroups.Found found = own(name, call.group());
        ReplicationState state = found.row().state();
        List<VolumeView> views = found.row().volumes().stream().map(metadata::volume).toList();
        return new GroupOffer(
                found.cluster().toString(),
                state.role().toString(),
                state.generation(),
                state.count(),
                found.row().settings().every().seconds(),
                IntStream.range(0, found.row().volumes().size())
                        .mapToObj(i -> volume(found, i, views.get(i).volume()))
                        .toList(),
                Optional.of(found.row().additions().stream().map(UUID::toString).toList()),
                state.base(),
                offered(found)
                        .map(point ->
                                new GroupOffer.OfferedPoint(
                                        groups.marks(found, point),
                                        Math.max(0, found.nowMillis() - point.atMillis()),
                                        point.kind() == ReplicationPoint.Kind.FINAL)),
                Optional.of(PrimaryLosses.of(views, found.view().health())));
    }

    @Override
    public GroupSettings settings(String name, UUID id, Period every) {
        metadata.submit(new Command.ReportPeriod(name, id, remote, every), Answer.Done.class);
        GroupSettings settings = groups.settings(name).own();
        if (!own(name, id).row().state().role().offers()) {
            throw new StorageException(
                    ErrorCode.CONFLICT, "group '" + name + "' is a replica here");
        }
        return settings;
    }

    private GroupOffer.OfferedVolume volume(
            ReplicationGroups.Found found, int index, VolumeRow row) {
        ReplicationView.Member member = found.view().members().get(index);

        return new GroupOffer.OfferedVolume(
                row.name(),
                row.sizeBytes(),
                row.extentBytes(),
                row.blockBytes(),
                row.policy().mirrors(),
                row.policy().key().isPresent(),
                VolumeCompression.of(row.labels()).toString(),
                member.idleEpoch(),
                member.idleSeqs());
    }

    private static Optional<ReplicationPoint> offered(ReplicationGroups.Found found) {
        ReplicationState state = found.row().state();
        return state.pending()
                .filter(_ ->
                        state.role().offers()
                                && found.view().pending() == ReplicationView.Stage.READY);
    }

    private ReplicationGroups.Found own(String name, UUID id) {
        return groups.find(name)
                .filter(found -> found.row().id().equals(id) && found.row().remote().equals(remote))
                .orElseThrow(() -> ReplicationGroups.notFound(name));
    }

    @Override
    public PointReader reader(String group, UUID id, long point, int volume) {
        return readers.of(
                new Wanted(remote, group, id, point, volume),
                () -> offeredSnapshot(group, id, point, volume));
    }

    private SnapshotKey offeredSnapshot(String group, UUID id, long point, int volume) {
        ReplicationGroups.Found found = own(group, id);
        List<VolumeId> members = found.row().volumes();
        return offered(found)
                .filter(offer -> offer.id() == point && volume >= 0 && volume < members.size())
                .map(offer -> new SnapshotKey(members.get(volume), offer.snapshot(volume)))
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "group '%s' does not offer volume %d of point %d"
                                        .formatted(group, volume, point)));
    }
}
