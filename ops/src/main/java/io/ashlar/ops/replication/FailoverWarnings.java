package io.ashlar.ops.replication;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.metadata.model.replication.settings.MemberSchedule;
import io.ashlar.metadata.model.replication.settings.MemberSettings;
import io.ashlar.ops.report.Warning;
import java.util.ArrayList;
import java.util.List;

/** Lists what an application would find different after the promotion of a replica. */
public final class FailoverWarnings {
    private static final int MAX_TEXT = 600;

    private final ReplicationGroups groups;

    public FailoverWarnings(MetadataClient metadata) {
        this.groups = new ReplicationGroups(metadata);
    }

    /** Returns a group's report, with warnings if it is a replica that has a point. */
    public ReplicationReport report(ReplicationGroups.Found group) {
        return group.row().state().points().isEmpty()
                ? group.report()
                : group.report().with(emptyVolumes(group.view())).with(settings(group.row()));
    }

    /** Names the volumes that were added after the newest point. */
    List<Warning> emptyVolumes(ReplicationView group) {
        return group.state().newest().stream()
                .flatMap(point ->
                        group.members().stream().skip(groups.volumesOf(group.row(), point)))
                .map(member ->
                        warning(
                                member.name(),
                                "volume '%s' was added after the newest point, so a forced promotion leaves it empty"
                                        .formatted(member.name())))
                .toList();
    }

    List<Warning> settings(ReplicationRow row) {
        Answer.ComparedSettings known = groups.settings(row.name());
        if (!known.peer().equals(GroupSettings.UNKNOWN)) {
            return differences(known.own(), known.peer(), row.remote());
        }
        return List.of(
                warning(
                        row.name(),
                        "the settings, labels and schedules of group '%s' have not been copied yet: check them with 'ashlar volume show'"
                                .formatted(row.name())));
    }

    private static List<Warning> differences(GroupSettings own, GroupSettings peer, String remote) {
        List<Warning> warnings = new ArrayList<>();
        for (int i = 0; i < peer.volumes().size(); i++) {
            MemberSettings source = peer.volumes().get(i);
            if (i >= own.volumes().size()) {
                warnings.add(
                        warning(
                                source.name(),
                                "volume '%s' of remote '%s' has no replica"
                                        .formatted(source.name(), remote)));
                continue;
            }
            String name = own.volumes().get(i).name();
            List<String> lacking = lacking(own.volumes().get(i), source);
            for (MemberSchedule schedule : peer.schedules()) {
                if (schedule.volumes().contains(i) && !own.schedules().contains(schedule)) {
                    lacking.add(
                            schedule.settings().purpose()
                                    + ", keeping "
                                    + schedule.settings().keep());
                }
            }
            if (!lacking.isEmpty()) {
                warnings.add(
                        warning(
                                name,
                                "volume '%s' differs from that of remote '%s', which has: %s"
                                        .formatted(name, remote, String.join("; ", lacking))));
            }
        }
        return warnings;
    }

    private static List<String> lacking(MemberSettings own, MemberSettings source) {
        List<String> lacking = new ArrayList<>();
        if (!own.name().equals(source.name())) {
            lacking.add("the name '" + source.name() + "'");
        }
        if (!own.identity().equals(source.identity())) {
            lacking.add("another NVMe UUID");
        }
        VolumeSettings here = VolumeSettings.parseSaved(own.settings());
        VolumeSettings there = VolumeSettings.parseSaved(source.settings());
        VolumeSettings different =
                there.differingFrom(here)
                        .only(setting ->
                                setting == VolumeSetting.MIRRORS
                                        ? (int) here.get(setting) < (int) there.get(setting)
                                        : there.isSet(setting));
        if (!different.isEmpty()) {
            lacking.add(different.toOptions());
        }
        if (source.backedUp() && !own.backedUp()) {
            lacking.add("a backup schedule");
        }
        source.labels()
                .forEach((key, value) -> {
                    if (!value.equals(own.labels().get(key))) {
                        lacking.add("the label " + key + "=" + value);
                    }
                });
        return lacking;
    }

    private static Warning warning(String subject, String message) {
        return new Warning("replica-differs", subject, Utf8.oneLine(message, MAX_TEXT));
    }
}
