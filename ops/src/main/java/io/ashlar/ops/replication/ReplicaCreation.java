package io.ashlar.ops.replication;

import io.ashlar.common.config.Period;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.SystemLabel;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.ops.volume.VolumeCreation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Creates the replicas of the groups that a remote offers. It never writes to a volume that it has
 * not created.
 */
record ReplicaCreation(MetadataClient metadata, RemoteRow row, RemoteCluster remote) {

    /**
     * Marks a volume with the id of the group for which it was created, so that an interrupted
     * creation can continue.
     */
    static final String CREATED_FOR = SystemLabel.REPLICA_OF.key();

    static ReplicaCreation of(MetadataClient metadata, String name, RemoteCluster remote) {
        RemoteRow row =
                new ReplicationGroups(metadata)
                        .remote(name)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND, "remote '" + name + "' was removed"));
        return new ReplicaCreation(metadata, row, remote);
    }

    /** Accepts all new offers, and records the remote's id and the first failure. */
    void run() {
        Answer.Replications known = new ReplicationGroups(metadata).all();
        List<String> failures = new ArrayList<>();
        String cluster = "";
        try {
            RemoteCluster.OfferedGroups offered = remote.groups();
            cluster = checked(offered.cluster(), known.cluster());
            Map<String, String> fresh = new TreeMap<>(offered.groups());
            known.groups()
                    .forEach(view -> fresh.remove(view.row().name(), view.row().id().toString()));
            fresh.entrySet().stream()
                    .limit(Math.max(0, ReplicationRow.MAX_GROUPS - known.groups().size()))
                    .forEach(offer -> {
                        try {
                            create(
                                    offer.getKey(),
                                    UUID.fromString(offer.getValue()),
                                    known.cluster());
                        } catch (StorageException | IllegalArgumentException e) {
                            failures.add(
                                    "group '%s' gets no replica: %s"
                                            .formatted(offer.getKey(), e.getMessage()));
                        }
                    });
        } catch (StorageException e) {
            failures.add(String.valueOf(e.getMessage()));
        }
        metadata.submit(
                new Command.ReportRemote(
                        row.name(),
                        row.runner(),
                        cluster,
                        failures.isEmpty() ? "" : failures.getFirst()),
                Answer.Done.class);
    }

    private String checked(String cluster, ClusterId own) {
        if (cluster.equals(own.toString())) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    "its address leads to this cluster: correct it with 'ashlar remote set'");
        }
        if (!row.cluster().isEmpty() && !row.cluster().equals(cluster)) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    "another cluster answers at its address, %s instead of %s: correct the address, or remove the remote and add it again"
                            .formatted(cluster, row.cluster()));
        }
        return cluster;
    }

    private void create(String name, UUID id, ClusterId own) {
        if (!ObjectNames.isValid(name) || new ReplicationGroups(metadata).find(name).isPresent()) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "its name is invalid, or another group here has it: see 'ashlar replication delete --help'");
        }
        GroupOffer offer =
                remote.call(
                        name,
                        new PeerCall(
                                id,
                                own.toString(),
                                GroupRole.REPLICA,
                                -1,
                                PeerCall.Action.STATUS,
                                0));
        ReplicationSettings settings =
                new ReplicationSettings(new Period(offer.periodSeconds()), row.settings().keep());
        if (offer.volumes().size() > ReplicationRow.MAX_VOLUMES) {
            throw new StorageException(ErrorCode.INVALID, "it has too many volumes");
        }
        createMissing(offer.volumes(), id);
        metadata.submit(
                new Command.CreateReplication(
                        name,
                        id,
                        row.name(),
                        offer.volumes().stream().map(GroupOffer.OfferedVolume::name).toList(),
                        settings,
                        true),
                Answer.Done.class);
    }

    /** Gives an existing replica the volumes that its primary has added. */
    void matchVolumes(ReplicationRow group, GroupOffer offer) {
        int kept = offer.commonVolumes(group);
        List<GroupOffer.OfferedVolume> added =
                offer.volumes().subList(kept, offer.volumes().size());
        List<UUID> additions =
                IntStream.range(kept, offer.volumes().size())
                        .mapToObj(offer::addition)
                        .flatMap(Optional::stream)
                        .toList();
        if (kept < group.volumes().size()) {
            // The surplus volumes leave first, because they may have the names of the new ones.
            added = List.of();
            additions = List.of();
        } else if (additions.size() < added.size()) {
            throw new StorageException(
                    ErrorCode.CORRUPT, "the remote's group has another number of volumes");
        }
        createMissing(added, group.id());
        metadata.submit(
                new Command.MatchVolumes(
                        group.name(),
                        group.id(),
                        group.step(),
                        kept,
                        added.stream().map(GroupOffer.OfferedVolume::name).toList(),
                        additions),
                Answer.Done.class);
    }

    private void createMissing(List<GroupOffer.OfferedVolume> volumes, UUID id) {
        for (GroupOffer.OfferedVolume volume :
                volumes.stream().filter(each -> isMissing(each, id)).toList()) {
            RemoteSettings wanted = row.settings();
            Optional<WrappedKey> key = newKey(volume);
            VolumePolicy policy =
                    new VolumePolicy(wanted.mirrors() == 0 ? volume.mirrors() : wanted.mirrors(), 1)
                            .withKey(key);
            new VolumeCreation(
                            metadata,
                            key.isPresent()
                                    ? VolumeSettings.NONE
                                    : VolumeSettings.NONE.with(
                                            VolumeSetting.COMPRESSION, volume.compression()),
                            Map.of(CREATED_FOR, id.toString()))
                    .create(
                            volume.name(),
                            volume.size(),
                            volume.extentSize(),
                            policy,
                            volume.blockSize());
        }
    }

    private Optional<WrappedKey> newKey(GroupOffer.OfferedVolume volume) {
        return VolumeCreation.newKey(
                        Optional.of(row.settings().masterKeyFile())
                                .filter(file -> volume.encrypted() && !file.isEmpty())
                                .map(Path::of))
                .or(() -> VolumeCreation.clusterKey(metadata, volume.encrypted()));
    }

    private boolean isMissing(GroupOffer.OfferedVolume volume, UUID group) {
        Optional<VolumeRow> existing = metadata.findVolume(volume.name());
        if (existing.filter(
                        found ->
                                !group.toString().equals(found.labels().get(CREATED_FOR))
                                        || found.labels().containsKey(ReplicationRow.LABEL))
                .isPresent()) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "the name of volume '%s' is taken here: rename one of the two"
                            .formatted(volume.name()));
        }
        if (volume.encrypted()
                && row.settings().masterKeyFile().isEmpty()
                && newKey(volume).isEmpty()) {
            throw new StorageException(
                    ErrorCode.LOCKED,
                    "volume '%s' is encrypted: run 'ashlar settings --encryption on', or 'ashlar remote set %s --master-key FILE'"
                            .formatted(volume.name(), row.name()));
        }
        return existing.isEmpty();
    }
}
