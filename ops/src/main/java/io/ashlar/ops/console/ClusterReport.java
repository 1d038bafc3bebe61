package io.ashlar.ops.console;

import io.ashlar.ops.cluster.EventsReport;
import io.ashlar.ops.health.DegradedVolumes;
import io.ashlar.ops.health.ExplainReport;
import io.ashlar.ops.health.OutagesReport;
import io.ashlar.ops.health.StatusReport;
import io.ashlar.ops.health.TopReport;
import io.ashlar.ops.machine.ServersReport;

/**
 * The cluster data that the web console shows, apart from the volume list. Each report has the same
 * content as the JSON output of the corresponding {@code ashlar} command.
 */
record ClusterReport(
        StatusReport status,
        ServersReport servers,
        ExplainReport explain,
        EventsReport events,
        TopReport top,
        DegradedVolumes.Counts unhealthy,
        OutagesReport outages) {}
