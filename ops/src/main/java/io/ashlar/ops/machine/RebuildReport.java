package io.ashlar.ops.machine;

import io.ashlar.ops.report.Report;
import io.ashlar.ops.tables.Rebuild;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of rebuilding the mapping tables from device descriptions.
 *
 * @param devicesOpen true until the operator has answered the question whether any devices are
 *     missing
 * @param settingsOpen true until the operator has confirmed the volumes' settings
 * @param volumes the number of recoverable volumes
 * @param mirrors the number of mirrors of the recoverable volumes
 * @param questions the volumes that need the operator's decision
 * @param written the output file; empty if none was written
 */
public record RebuildReport(
        boolean devicesOpen,
        boolean settingsOpen,
        int volumes,
        int mirrors,
        List<Rebuild.Question> questions,
        String written)
        implements Report {

    /** Whether a decision is still missing. */
    public boolean open() {
        return devicesOpen
                || settingsOpen
                || questions.stream().anyMatch(question -> !question.answered());
    }

    @Override
    public String text() {
        StringBuilder text = new StringBuilder();
        questions.forEach(question -> text.append(text(question)).append("\n"));
        if (devicesOpen) {
            text.append(
                    """
                    Is any device of the cluster missing? It could hold later writes of any volume.
                      --all-devices: no device is missing
                      --missing-devices: some are lost; decide for each volume
                      --accept-all: recover all volumes as they are on these devices

                    """);
        }
        if (settingsOpen) {
            text.append(
                    """
                    Which settings did the volumes have? Devices do not record them.
                      --block-size NAME=4096: for each volume and clone with 4096-byte blocks
                      --set NAME:SETTING=VALUE: such as min-copies, delete-protection, device-class or strict-zones
                      --default-settings: all others are the defaults

                    """);
        }
        return text.append(
                        "%d volumes with %d mirrors can be recovered.%n"
                                .formatted(volumes, mirrors))
                .append(
                        "Compression is on for the volumes that have compressed blocks, if this version described the devices: check the others with 'ashlar volume show'.\n")
                .append(
                        "Not recovered: labels, publications, schedules, replication, tokens and cluster settings.\n")
                .append(end())
                .toString();
    }

    private static String text(Rebuild.Question question) {
        String choices =
                question.acceptable()
                        ? ": --accept %1$d or --leave-out %1$d".formatted(question.volume())
                        : " cannot be recovered: --leave-out " + question.volume();
        return "volume %d '%s'%s%n%s%n"
                .formatted(
                        question.volume(),
                        question.name(),
                        question.answered() ? ", decided" : choices,
                        question.reasons().stream()
                                .map(reason -> "  " + reason)
                                .collect(Collectors.joining("\n")));
    }

    private String end() {
        if (!written.isEmpty()) {
            return "The tables are in %s; 'ashlar metadata import' creates a metadata peer from them.%nThe balancer is off in them, and 'ashlar status' warns. Restore the devices' classes and what was not recovered, then run 'ashlar settings --balancer on'."
                    .formatted(written);
        }
        return open()
                ? "Nothing is written until every question is decided. Volumes that are left out"
                        + " are deleted from the devices when their servers start."
                : "--out FILE writes the tables.";
    }
}
