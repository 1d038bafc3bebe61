package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.catalog.health.Health;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Lists volumes in the order of their names. */
public final class VolumeLists {

    /** Sorts after every character that a name may contain. */
    private static final String END = "\uffff";

    /** A page ends early once its labels have this size. */
    private static final long MAX_LABEL_BYTES = 1 << 20;

    private VolumeLists() {}

    /**
     * Returns the selected volumes. Examines at most one page of them, unless the query has no
     * limit.
     */
    public static Answer.Volumes answer(TablesView tables, LeaderView leader, Query.ListVolumes q) {
        VolumeSelection wanted = q.selection();
        String first = first(wanted);
        String last = wanted.prefix() + END;
        if (first.compareTo(last) > 0) {
            return new Answer.Volumes(List.of());
        }
        Optional<Health> health =
                q.health() || wanted.state().isPresent()
                        ? Optional.of(new Health(tables, leader, Set.of()))
                        : Optional.empty();
        int most = wanted.most() == 0 ? Integer.MAX_VALUE : wanted.most();
        int scanLimit = wanted.most() == 0 ? Integer.MAX_VALUE : VolumePages.PAGE;
        List<VolumeRow> volumes = new ArrayList<>();
        List<VolumeHealth> healths = new ArrayList<>();
        // One name more than the page holds shows whether another page follows.
        int nameLimit = most < scanLimit ? most + 1 : scanLimit;
        List<Map.Entry<String, VolumeId>> names = tables.names().page(first, last, nameLimit);
        long labelBytes = 0;
        for (int i = 0; i < names.size(); i++) {
            VolumeRow volume = tables.volumes().require(names.get(i).getValue());
            Optional<VolumeHealth> found = health.map(h -> h.of(volume).counts());
            if (wanted.has(volume, found) && (q.retained() || volume.live())) {
                volumes.add(volume);
                labelBytes += Labels.bytes(volume.labels());
                found.ifPresent(healths::add);
            } else if (names.size() == nameLimit && nameLimit < scanLimit) {
                nameLimit = scanLimit;
                names = tables.names().page(first, last, nameLimit);
            }
            boolean full =
                    volumes.size() == most || (wanted.most() > 0 && labelBytes >= MAX_LABEL_BYTES);
            if (full && (i + 1 < names.size() || names.size() == scanLimit)) {
                return new Answer.Volumes(volumes, healths, volume.name());
            }
        }
        return new Answer.Volumes(
                volumes, healths, names.size() == scanLimit ? names.getLast().getKey() : "");
    }

    /** Lists the deleted volumes that can be undeleted. */
    public static Answer answer(TablesView tables, Query.ListDeletedVolumes q) {
        int limit = Math.clamp(q.limit(), 1, Query.ListDeletedVolumes.MAX_VOLUMES);
        List<DeletedVolume> rows = DeletionRule.page(tables, q.prefix(), q.after(), limit + 1);
        return new Answer.DeletedVolumes(
                rows.stream()
                        .limit(limit)
                        .map(row ->
                                new RecoverableVolume(
                                        tables.volumes().require(row.volume()),
                                        row.deletedMillis(),
                                        row.expiresMillis()))
                        .toList(),
                rows.size() > limit ? rows.get(limit - 1).key() : "");
    }

    private static String first(VolumeSelection wanted) {
        return wanted.after().compareTo(wanted.prefix()) < 0 ? wanted.prefix() : wanted.after();
    }
}
