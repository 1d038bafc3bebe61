package io.ashlar.ops.volume;

import io.ashlar.common.config.ShellWord;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Tells the user what a copy of a volume lacks of its original, and how to set it. */
public record CopyWarnings(String copy, String original, Consumer<String> warnings) {

    /**
     * Returns the warnings for a new clone, which has neither the labels nor the schedules of its
     * parent.
     */
    public static List<String> ofClone(MetadataClient metadata, VolumeRow parent, String clone) {
        List<String> all = new ArrayList<>();
        CopyWarnings lacks = new CopyWarnings(clone, parent.name(), all::add);
        String reason = "it is a clone";
        lacks.labels(Labels.ofUsers(parent.labels()), reason);
        metadata.schedulesOf(parent.id()).forEach(row -> lacks.schedule(row.settings(), reason));
        return all;
    }

    public void labels(Map<String, String> labels, String reason) {
        if (!labels.isEmpty()) {
            String words =
                    labels.entrySet().stream()
                            .map(label -> ShellWord.of(label.getKey() + "=" + label.getValue()))
                            .collect(Collectors.joining(" "));
            warn("the labels", reason, "volume label " + copy + " " + words);
        }
    }

    public void identity(String reason) {
        warnings.accept(
                "volume '%s' does not have the NVMe UUID of the original '%s' (%s), so hosts find it under another path in /dev/disk/by-id"
                        .formatted(copy, original, reason));
    }

    public void settings(VolumeSettings settings, String reason) {
        warn("all settings", reason, "volume set " + copy + " " + settings.toOptions());
    }

    public void schedule(ScheduleSettings settings, String reason) {
        String kind = settings.kind().word() + " schedule";
        warn("a " + kind, reason, kind + " " + copy + " " + settings.toOptions());
    }

    private void warn(String what, String reason, String command) {
        warnings.accept(
                "volume '%s' does not have %s of the original '%s' (%s); if needed, run: ashlar %s"
                        .formatted(copy, what, original, reason, command));
    }
}
