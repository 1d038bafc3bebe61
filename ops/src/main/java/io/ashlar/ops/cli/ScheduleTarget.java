package io.ashlar.ops.cli;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.action.schedule.ScheduleChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The arguments that say which volumes a schedule is for: their names, or labels. */
final class ScheduleTarget {

    /** The description of the option that filters a list of schedules. */
    static final String LIST_FILTER =
            "Lists only the schedules of volumes with this label. Repeat it to require several.";

    @Parameters(arity = "0..*", split = ",", paramLabel = "VOLUME")
    private List<String> volumes = new ArrayList<>();

    @Option(
            names = "--label",
            paramLabel = "KEY=VALUE",
            description =
                    "Instead of names: selects the volumes with this label. Repeat it to require several.")
    private List<String> labels = new ArrayList<>();

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    /** Returns the labels, or empty if volumes are named. */
    Optional<Map<String, String>> labels() {
        if (volumes.isEmpty() == labels.isEmpty()) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(),
                    volumes.isEmpty()
                            ? "Missing required parameter: 'VOLUME', or --label"
                            : "name volumes or use --label, but not both");
        }
        return Optional.of(LabelArguments.pairs(labels)).filter(_ -> volumes.isEmpty());
    }

    /** Returns the schedules or selectors that exist for the target. */
    List<ScheduleSettings> current(MetadataClient cluster) {
        return labels().map(given -> ScheduleChange.ofSelectors(cluster, given))
                .orElseGet(() -> ScheduleChange.ofVolumes(cluster, volumes));
    }

    List<String> volumes() {
        return volumes;
    }

    /** Returns the names or the labels, for a message. */
    String text() {
        return labels().map(Labels::text).orElseGet(() -> String.join(",", volumes));
    }
}
