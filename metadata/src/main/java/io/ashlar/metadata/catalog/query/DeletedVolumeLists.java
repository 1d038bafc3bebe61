package io.ashlar.metadata.catalog.query;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** Lists the deleted volumes that can be undeleted. */
public final class DeletedVolumeLists {

    private DeletedVolumeLists() {}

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
}
