package io.ashlar.ops.machine;

import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * The output of {@code ashlar resume}.
 *
 * @param volumes the volumes that wait after a power loss
 * @param others the unavailable volumes that this command cannot help
 * @param more whether more volumes may wait, because a server has more mirrors that lost power than
 *     it can report at once
 * @param done whether {@code volumes} have been resumed
 */
public record ResumeReport(List<Volume> volumes, List<Other> others, boolean more, boolean done)
        implements Report {

    /**
     * A volume that waits.
     *
     * @param extents the number of its extents that wait
     * @param waitsFor the servers with an in-sync mirror that cannot be reached
     */
    public record Volume(String name, int extents, List<String> waitsFor) {}

    /** A volume that stays unavailable. */
    public record Other(String name, String cause, String remedy) {}

    @Override
    public String text() {
        StringJoiner text = new StringJoiner("\n\n");
        if (volumes.isEmpty()) {
            text.add("No volume waits for a mirror after a power loss. Nothing was changed.");
        } else if (done) {
            text.add(
                    "Resumed %s. Each client's first flush fails once; check the file systems and databases."
                            .formatted(Count.of(volumes.size(), "volume")));
        } else {
            TextTable table = new TextTable("VOLUME", "EXTENTS", "WAITS FOR", "MAY LOSE");
            volumes.forEach(volume ->
                    table.row(
                            volume.name,
                            volume.extents,
                            String.join(",", volume.waitsFor),
                            "unflushed writes"));
            text.add(table.toString());
            text.add(
                    "Flushed writes are kept. If the missing servers return first, the unflushed writes that they hold are kept too.");
        }
        if (!others.isEmpty()) {
            text.add(
                    others.stream()
                            .map(other ->
                                    "volume '%s' stays unavailable: %s; %s"
                                            .formatted(other.name, other.cause, other.remedy))
                            .collect(Collectors.joining("\n")));
        }
        if (more) {
            text.add(
                    "More volumes may wait: the servers have not reported all their mirrors yet. Run the command again.");
        }
        return text.toString();
    }
}
