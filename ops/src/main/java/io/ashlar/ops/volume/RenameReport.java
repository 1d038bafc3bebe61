package io.ashlar.ops.volume;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.Warning;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of renaming a volume.
 *
 * @param formerNames the earlier names that stay reserved for its NBD clients
 * @param problems what still refers to the old name
 */
public record RenameReport(
        String oldName, String name, long id, List<String> formerNames, List<Warning> problems)
        implements Report {

    /** Builds the report from the volume as it was, with its backups, and from its new row. */
    public static RenameReport of(VolumeRow before, Answer.Jobs backups, VolumeRow volume) {
        String oldName = before.name();
        String name = volume.name();
        List<Warning> problems = new ArrayList<>();
        if (!volume.formerNames().isEmpty()) {
            problems.add(
                    new Warning(
                            "former-names",
                            name,
                            "NBD clients still reach it as '%s', with the access rules for that name; once they all use '%s' and are detached, run 'ashlar volume rename %s %s --force'"
                                    .formatted(
                                            String.join("' and '", volume.formerNames()),
                                            name,
                                            name,
                                            name)));
        }
        if (!oldName.equals(name) && (!backups.backups().isEmpty() || !backups.jobs().isEmpty())) {
            problems.add(
                    new Warning(
                            "backups",
                            name,
                            "its backups so far stay under the name '%s', where no schedule prunes them; the next backup is a full one"
                                    .formatted(oldName)));
        }
        String group = volume.labels().get(ReplicationRow.LABEL);
        if (group != null
                && (!oldName.equals(name) || !before.formerNames().equals(volume.formerNames()))) {
            problems.add(
                    new Warning(
                            "replication",
                            name,
                            "it stays in replication group '%s'; a volume that takes an old name of it is not replicated until you run 'ashlar replication add %s VOLUME' at the primary"
                                    .formatted(group, group)));
        }
        return new RenameReport(
                oldName, name, volume.id().value(), volume.formerNames(), List.copyOf(problems));
    }

    @Override
    public String text() {
        return (oldName.equals(name)
                        ? "volume " + name + " keeps its name"
                        : "renamed " + oldName + " to " + name)
                + Warning.text(problems);
    }
}
