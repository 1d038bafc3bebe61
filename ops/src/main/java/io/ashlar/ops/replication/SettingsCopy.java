package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.IdentityRow;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.metadata.model.replication.settings.MemberSchedule;
import io.ashlar.metadata.model.replication.settings.MemberSettings;
import io.ashlar.ops.cluster.Arguments;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a replica's volumes the names, identities, policies, labels and snapshot schedules of the
 * primary's. A value follows if it is not set here, or equals the primary's previous one. Any other
 * was chosen by this cluster's operator, and stays. {@link FailoverWarnings} reports what differs
 * afterwards.
 */
record SettingsCopy(MetadataClient metadata, ReplicationRow row, GroupOffer offer) {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsCopy.class);

    /** One volume here, at the primary, and at the primary when it was last asked. */
    private record Member(
            VolumeId id, MemberSettings own, MemberSettings source, MemberSettings previous) {
        /** Its name while two volumes of the group swap theirs. */
        String temporaryName() {
            return "renaming-" + id.value();
        }

        boolean needsName(List<String> outdated) {
            return !own.name().equals(source.name())
                    && (own.name().equals(previous.name())
                            || own.name().equals(temporaryName())
                            || outdated.contains(own.name()));
        }
    }

    /**
     * A failure does not stop the data, but a planned promotion does not go on with outdated
     * settings.
     */
    void run(RemoteCluster remote) {
        try {
            copy(
                    groups().settings(row.name()),
                    remote.settings(row.name(), row.id(), row.settings().every()));
        } catch (StorageException e) {
            if (e.code() == ErrorCode.FENCED
                    || (e.code() == ErrorCode.UNAVAILABLE
                            && row.state().role() == GroupRole.PROMOTING)) {
                throw e;
            }
            LOG.warn("cannot copy the settings of group {}: {}", row.name(), e.getMessage());
        }
    }

    private void copy(Answer.ComparedSettings known, GroupSettings source) {
        if (source.equals(known.own()) && source.equals(known.peer())) {
            return;
        }
        // The call may have hung until after a forced promotion.
        ReplicationRow current = groups().get(row.name()).row();
        if (!current.id().equals(row.id()) || current.step() != row.step()) {
            throw new StorageException(
                    ErrorCode.FENCED,
                    "replication group '" + row.name() + "' has changed meanwhile");
        }
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < Math.min(offer.commonVolumes(row), source.volumes().size()); i++) {
            MemberSettings wanted = source.volumes().get(i);
            Optional<MemberSettings> previous =
                    known.peer().volumes().stream()
                            .filter(each -> each.identity().equals(wanted.identity()))
                            .findAny();
            Member member =
                    new Member(
                            row.volumes().get(i),
                            known.own().volumes().get(i),
                            wanted,
                            previous.orElse(wanted));
            copyIdentity(i, member.own, wanted.identity());
            copySettings(member, previous.isEmpty());
            copyLabels(member);
            members.add(member);
        }
        copySchedules(known, source, members);
        List<String> outdated = copyNames(members, known.peer().outdatedNames());
        GroupSettings peer =
                new GroupSettings(source.volumes(), source.schedules(), outdated)
                        .withoutMissingData();
        if (!peer.equals(known.peer())) {
            metadata.submit(
                    new Command.RecordPeerSettings(row.name(), row.id(), peer), Answer.Done.class);
        }
    }

    /**
     * After a promotion under an earlier release, the hosts of each side know that side's identity.
     */
    private void copyIdentity(int index, MemberSettings own, String wanted) {
        if (!own.identity().equals(wanted)
                && (row.state().generation() == 0 || index >= row.initialVolumes())
                && isCreatedAsReplica(row.volumes().get(index))) {
            attempt(() ->
                    new Command.AdoptIdentity(
                            new IdentityRow(row.volumes().get(index), DiskIdentity.parse(wanted))));
        }
    }

    private boolean isCreatedAsReplica(VolumeId id) {
        return row.id().toString().equals(volume(id).labels().get(ReplicaCreation.CREATED_FOR));
    }

    /** Copies each value separately, because this cluster may refuse some. */
    private void copySettings(Member member, boolean first) {
        VolumeSettings own = VolumeSettings.parseSaved(member.own.settings());
        int mirrors = (int) own.get(VolumeSetting.MIRRORS);
        VolumeSettings previous =
                VolumeSettings.parseSaved(member.previous.settings()).withMirrors(mirrors);
        VolumeSettings.parseSaved(member.source.settings())
                .withMirrors(mirrors)
                .only(VolumeSetting::isReplicated)
                .differingFrom(own)
                .only(setting ->
                        setting != VolumeSetting.COMPRESSION
                                || volume(member.id).policy().key().isEmpty())
                .only(setting ->
                        own.get(setting).equals(previous.get(setting))
                                || (!own.isSet(setting) && replacesDefault(member, setting, first)))
                .toText()
                .forEach((key, value) ->
                        attempt(() ->
                                new Command.ChangeSettings(member.own.name(), Map.of(key, value))));
    }

    /**
     * A default of the policy is replaced only the first time, or once there are suitable devices,
     * because an operator may return to it to end an outage. On a former primary, it was chosen
     * too.
     */
    private boolean replacesDefault(Member member, VolumeSetting setting, boolean first) {
        boolean needsDevices =
                setting == VolumeSetting.DEVICE_CLASS || setting == VolumeSetting.STRICT_ZONES;
        return setting.storage() != VolumeSetting.Storage.POLICY
                || ((first || needsDevices) && isCreatedAsReplica(member.id));
    }

    private void copyLabels(Member member) {
        Map<String, String> own = member.own.labels();
        Predicate<String> follows =
                key ->
                        key.equals(MissingData.LABEL)
                                || Objects.equals(own.get(key), member.previous.labels().get(key));
        Map<String, String> set = new HashMap<>(member.source.labels());
        set.entrySet().removeAll(own.entrySet());
        set.keySet().removeIf(key -> own.containsKey(key) && !follows.test(key));
        Set<String> removed =
                own.keySet().stream()
                        .filter(key ->
                                !member.source.labels().containsKey(key) && follows.test(key))
                        .collect(Collectors.toSet());
        if (!set.isEmpty() || !removed.isEmpty()) {
            attempt(() -> new Command.SetLabels(member.own.name(), set, removed));
        }
    }

    /**
     * A schedule that only changes its time or retention is set again, so that it keeps its
     * snapshots.
     */
    private void copySchedules(
            Answer.ComparedSettings known, GroupSettings source, List<Member> members) {
        List<MemberSchedule> staying = new ArrayList<>();
        for (int i = 0; i < known.schedules().size(); i++) {
            MemberSchedule own = known.own().schedules().get(i);
            long id = known.schedules().get(i);
            if (id == 0
                    || source.schedules().contains(own)
                    || !known.peer().schedules().contains(own)) {
                staying.add(own);
            } else if (source.schedules().stream()
                    .noneMatch(
                            each -> each.excludes(own) && each.volumes().equals(own.volumes()))) {
                attempt(() -> new Command.RemoveSchedule(id, false));
            }
        }
        for (MemberSchedule wanted : source.schedules()) {
            if (staying.stream().noneMatch(wanted::excludes)
                    && wanted.volumes().stream().allMatch(index -> index < members.size())) {
                List<String> names =
                        wanted.volumes().stream()
                                .map(index -> members.get(index).own.name())
                                .toList();
                attempt(() -> new Command.SetSchedule(names, wanted.settings(), 0));
            }
        }
    }

    /**
     * Old names are freed in a step of their own, which is refused while a server is down, and is
     * repeated. Returns the names that could not be changed.
     */
    private List<String> copyNames(List<Member> members, List<String> outdated) {
        List<Member> renamed =
                members.stream().filter(member -> member.needsName(outdated)).toList();
        for (Member member : renamed) {
            if (renamed.stream().anyMatch(other -> other.source.name().equals(member.own.name()))) {
                rename(member, member.temporaryName(), true);
            }
        }
        for (Member member : members) {
            if (member.own.reservesNames() && member.own.name().equals(member.source.name())) {
                freeNames(member);
            }
        }
        for (Member member : renamed) {
            rename(member, member.source.name(), false);
            freeNames(member);
        }
        return renamed.stream()
                .filter(member -> volume(member.id).name().equals(member.own.name()))
                .map(member -> member.own.name())
                .toList();
    }

    private void freeNames(Member member) {
        if (!member.source.reservesNames()) {
            rename(member, member.source.name(), true);
        }
    }

    private void rename(Member member, String name, boolean force) {
        attempt(() -> new Command.RenameVolume(volume(member.id).name(), name, force));
    }

    private VolumeRow volume(VolumeId id) {
        return metadata.volume(id).volume();
    }

    /** A value that is invalid, or that this cluster refuses, remains a difference. */
    private void attempt(Supplier<Command> change) {
        try {
            metadata.submit(Arguments.checked(change), Answer.class);
        } catch (StorageException e) {
            if (e.code() == ErrorCode.UNAVAILABLE) {
                throw e;
            }
            LOG.debug("a setting of group {} is not copied: {}", row.name(), e.getMessage());
        }
    }

    private ReplicationGroups groups() {
        return new ReplicationGroups(metadata);
    }
}
