package io.ashlar.metadata.catalog.query;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.IdentityRule;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.metadata.model.replication.settings.MemberSchedule;
import io.ashlar.metadata.model.replication.settings.MemberSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** Collects the settings that the two clusters of a replication group compare. */
public final class ReplicatedSettings {
    private ReplicatedSettings() {}

    public static Answer answer(TablesView tables, Query.CompareSettings q) {
        ReplicationRow group = ReplicationRule.existing(tables, q.name());
        List<ScheduleRow> schedules = VolumeSchedules.snapshots(tables, group.volumes());
        return new Answer.ComparedSettings(
                new GroupSettings(
                        ReplicationRule.volumes(tables, group).stream()
                                .map(volume -> member(tables, volume))
                                .toList(),
                        schedules.stream()
                                .map(row ->
                                        MemberSchedule.of(
                                                indexes(group, row),
                                                VolumeSchedules.settings(tables, row)))
                                .toList()),
                schedules.stream()
                        .map(row ->
                                group.volumes().containsAll(row.volumes())
                                                && !SelectorRule.isDerived(tables, row)
                                        ? row.id()
                                        : 0)
                        .toList(),
                tables.table(Schema.PEER_SETTINGS).get(group.name()).orElse(GroupSettings.UNKNOWN));
    }

    private static List<Integer> indexes(ReplicationRow group, ScheduleRow row) {
        return row.volumes().stream()
                .map(group.volumes()::indexOf)
                .filter(index -> index >= 0)
                .sorted()
                .toList();
    }

    private static MemberSettings member(TablesView tables, VolumeRow volume) {
        return MemberSettings.of(
                volume,
                IdentityRule.of(tables, volume.id()),
                !VolumeSchedules.jobs(tables, List.of(volume.id())).isEmpty(),
                SettingsRule.of(tables, volume));
    }
}
