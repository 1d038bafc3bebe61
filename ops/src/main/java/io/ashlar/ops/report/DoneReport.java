package io.ashlar.ops.report;

import io.ashlar.metadata.model.Problem;
import java.util.List;

/**
 * The confirmation of a command that has no other output.
 *
 * @param done what the command did, for example {@code deleted}
 * @param name the name of the volume, server or other object that the command acted on
 * @param problems problems that keep the action from taking effect
 */
public record DoneReport(String done, String name, List<Warning> problems) implements Report {

    /** Creates a confirmation without problems. */
    public DoneReport(String done, String name) {
        this(done, name, List.of());
    }

    /** Creates a confirmation with the problems that the metadata group reported. */
    public static DoneReport of(String done, String name, List<Problem> problems) {
        return new DoneReport(done, name, Warning.of(problems));
    }

    @Override
    public String text() {
        return done + " " + name + Warning.text(problems);
    }
}
