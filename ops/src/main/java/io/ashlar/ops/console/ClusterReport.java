package io.ashlar.ops.console;

import io.ashlar.ops.explain.DegradedVolumes;
import io.ashlar.ops.report.EventsReport;
import io.ashlar.ops.report.ExplainReport;
import io.ashlar.ops.report.OutagesReport;
import io.ashlar.ops.report.ServersReport;
import io.ashlar.ops.report.StatusReport;
import io.ashlar.ops.report.TopReport;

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
