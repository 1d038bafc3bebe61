package io.ashlar.metadata.catalog.query;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;

/** Answers queries about backup jobs. */
public final class JobLists {
    private JobLists() {}

    public static Answer answer(TablesView tables, LeaderView leader, Query.ListJobs q) {

        return new Answer.Jobs(
                q.volumes().isEmpty()
                        ? tables.jobs().rows()
                        : VolumeSchedules.jobs(tables, q.volumes()),
                tables.runners().rows(),
                q.volumes().stream().flatMap(id -> tables.backups().get(id).stream()).toList(),
                leader.nowMillis());
    }

    public static Answer answer(TablesView tables, LeaderView leader, Query.RunnerHeartbeat q) {
        Optional<RunnerRow> runner = tables.runners().get(q.runner());
        return new Answer.Jobs(
                runner.flatMap(row -> tables.jobs().get(row.job())).stream().toList(),
                runner.stream().toList(),
                List.of(),
                leader.nowMillis());
    }
}
