package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Warning;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A list of schedules, and the selectors, oldest first.
 *
 * @param list its fields are fields of this report's JSON
 */
public record SelectorsReport(@JsonUnwrapped Report list, List<Selector> selectors)
        implements Report {

    private static final String NO_MATCH = "selector-matches-nothing";

    /**
     * One selector.
     *
     * @param every the period in seconds
     * @param keepSnapshots present in a selector of snapshot schedules
     * @param store present in a selector of backup schedules, as is {@code keep}
     * @param schedules the ids of the schedules that were derived from it
     */
    public record Selector(
            long id,
            Map<String, String> labels,
            long every,
            @JsonUnwrapped ScheduleSummary settings,
            Optional<ScheduleCalendar> calendar,
            Optional<Integer> keepSnapshots,
            Optional<String> store,
            Optional<String> key,
            Optional<BackupTask.Keep> keep,
            Optional<String> drillPeriod,
            @JsonUnwrapped SelectorVolumes volumes,
            List<Long> schedules,
            List<Warning> problems) {

        private static Selector of(
                SelectorStatus status, List<Long> schedules, List<Warning> problems) {
            ScheduleSettings settings = status.row().settings();

            return new Selector(
                    status.row().id(),
                    status.row().labels(),
                    settings.recurrence().every().seconds(),
                    ScheduleSummary.of(settings),
                    settings.calendar(),
                    Optional.of(settings.keep()).filter(_ -> settings.backup().isEmpty()),
                    settings.backup().map(BackupTask::store),
                    settings.backup().map(BackupTask::keyFile).filter(file -> !file.isEmpty()),
                    settings.backup().map(BackupTask::keep),
                    settings.drillEvery().map(Period::toString),
                    SelectorVolumes.of(status),
                    schedules,
                    problems);
        }

        private String scheduleText() {
            return "every "
                    + settings.period()
                    + settings.details().map(time -> " (" + time + ")").orElse("")
                    + store.map(location -> " to " + location).orElse("")
                    + drillPeriod.map(drill -> ", drill every " + drill).orElse("");
        }

        private String keepText() {
            return keep.map(BackupTask.Keep::text)
                    .orElseGet(() -> keepSnapshots.orElseThrow().toString());
        }
    }

    /**
     * Builds the report.
     *
     * @param derived the ids of each selector's schedules
     * @param problems the cluster's problems
     * @param applying whether the leader has yet to compare some volumes with the selectors
     */
    public static SelectorsReport of(
            Report list,
            List<SelectorStatus> selectors,
            Map<Long, List<Long>> derived,
            List<Problem> problems,
            boolean applying) {
        return new SelectorsReport(
                list,
                selectors.stream()
                        .map(status ->
                                Selector.of(
                                        status,
                                        derived.getOrDefault(status.row().id(), List.of()),
                                        warnings(status, problems, applying)))
                        .toList());
    }

    private static List<Warning> warnings(
            SelectorStatus status, List<Problem> problems, boolean applying) {
        String labels = status.row().text();
        if (status.matching() == 0 && !applying) {
            return List.of(
                    new Warning(
                            NO_MATCH,
                            labels,
                            "no volume has the labels %s; a volume gets the schedule as soon as it has them"
                                    .formatted(labels)));
        }
        return Warning.of(
                problems.stream()
                        .filter(problem ->
                                status.blocked() > 0 && problem.is(ProblemKind.SELECTOR_BLOCKED))
                        // A leader of 0.3.0 sends no detail.
                        .filter(problem ->
                                problem.detail().isEmpty()
                                        || problem.detail()
                                                .equals(status.row().settings().purpose()))
                        .filter(problem -> problem.subject().equals(labels))
                        .toList());
    }

    @Override
    public String text() {
        if (selectors.isEmpty()) {
            return list.text();
        }
        TextTable table = new TextTable("SELECTOR", "SCHEDULE", "KEEP", "VOLUMES");
        for (Selector s : selectors) {
            table.row(Labels.text(s.labels), s.scheduleText(), s.keepText(), s.volumes.text());
        }
        return list.text()
                + "\n\n"
                + table
                + Warning.text(
                        selectors.stream().flatMap(s -> s.problems.stream()).distinct().toList());
    }
}
