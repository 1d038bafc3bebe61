package io.ashlar.ops.backup.cli;

import io.ashlar.ops.backup.Selection;
import io.ashlar.ops.volume.cli.LabelArguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The arguments that say which volumes a schedule is for: their names, or labels. */
public final class ScheduleTarget {

    /** The description of the option that filters a list of schedules. */
    public static final String LIST_FILTER =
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

    public Selection selection() {
        if (volumes.isEmpty() == labels.isEmpty()) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(),
                    volumes.isEmpty()
                            ? "Missing required parameter: 'VOLUME', or --label"
                            : "name volumes or use --label, but not both");
        }
        return new Selection(volumes, LabelArguments.pairs(labels), Optional.empty());
    }
}
