package io.ashlar.metadata.catalog.periodic;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The leader's periodic task that gives each store a {@link VerificationRow}, if it is registered
 * or a schedule names it. The row's period thus begins even if there is no runner. Not thread-safe.
 */
public final class VerificationSync {
    /** Each poll reads all backup schedules. */
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private static final int MAX_COMMANDS = 64;

    private OptionalLong nextNanos = OptionalLong.empty();

    /** Returns the commands to propose now. */
    public List<Command> due(TablesView tables, long nowMillis, long nowNanos) {
        if (nowNanos - nextNanos.orElse(nowNanos) < 0
                || !tables.version().isAtLeast(ClusterVersion.V0_4_0)) {
            return List.of();
        }
        nextNanos = OptionalLong.of(nowNanos + INTERVAL.toNanos());
        Map<String, String> names = new TreeMap<>();
        tables.jobs().scan((_, job) -> names.put(job.task().store(), ""));
        tables.table(Schema.STORES).scan((name, row) -> names.put(row.location(), name));
        // The planner corrects the name in a row, and removes a row that has no store.
        List<VerificationRow> changed = new ArrayList<>();
        for (VerificationRow row : tables.table(Schema.VERIFICATIONS).rows()) {
            if (!row.store().equals(names.remove(row.location()))) {
                changed.add(row);
            }
        }
        names.forEach((location, name) ->
                changed.add(VerificationRow.initial(location, name, nowMillis)));
        return changed.stream()
                .limit(MAX_COMMANDS)
                .<Command>map(Command.ChangeVerification::new)
                .toList();
    }
}
