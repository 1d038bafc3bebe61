package io.ashlar.ops.console;

import io.ashlar.ops.report.EventsReport;
import io.ashlar.ops.report.ExplainReport;
import io.ashlar.ops.report.ServersReport;
import io.ashlar.ops.report.StatusReport;
import io.ashlar.ops.report.TopReport;

/**
 * The cluster data that the page shows, apart from the volume list. Each component is the JSON
 * output of the corresponding command.
 */
record ClusterReport(
        StatusReport status,
        ServersReport servers,
        ExplainReport explain,
        EventsReport events,
        TopReport top) {}
