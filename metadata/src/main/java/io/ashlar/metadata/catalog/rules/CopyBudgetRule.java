package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;

/**
 * Divides the cluster's copy budget among the live servers. The shares that follow from one set of
 * reports add up to at most the budget, unless they are below the minimum share.
 */
public final class CopyBudgetRule {

    /** While some servers copy, the others keep this fraction of an even share, to start with. */
    private static final int IDLE_DIVISOR = 16;

    private static final long MIN_SHARE = ClusterSettings.LEAST_COPY_RATE / 16;

    private CopyBudgetRule() {}

    /** Returns the bytes per second that a server may copy; 0 for no limit. */
    public static long share(
            TablesView tables, Map<ServerId, ServerReport> reports, ServerId server) {
        long budget = tables.cluster().settings().copyBytesPerSecond();
        if (budget == 0) {
            return 0;
        }
        List<ServerId> alive = Views.liveServers(tables);
        long copying = alive.stream().filter(id -> mayBeCopying(reports, id)).count();
        long even = budget / Math.max(1, alive.size());
        if (copying == 0) {
            return Math.max(MIN_SHARE, even);
        }
        long idle = Math.max(MIN_SHARE, even / IDLE_DIVISOR);
        return alive.contains(server) && mayBeCopying(reports, server)
                ? Math.max(MIN_SHARE, (budget - idle * (alive.size() - copying)) / copying)
                : idle;
    }

    /** A server that has not reported yet may be copying. */
    private static boolean mayBeCopying(Map<ServerId, ServerReport> reports, ServerId server) {
        ServerReport report = reports.get(server);
        return report == null || report.load().copying();
    }
}
