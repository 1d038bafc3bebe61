package io.ashlar.ops.volume;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.FoundSnapshot;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.snapshot.LabelledSnapshots;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Records a volume's {@link MissingData}, before any client can read its zeros. Thread-safe. */
public record MissingDataLabel(MetadataClient cluster, VolumeId id) {

    public void add(List<MissingData.Range> ranges) {
        if (!ranges.isEmpty()) {
            change(value -> MissingData.adding(value, ranges));
        }
    }

    /** Records that the volume gets the content of one of its snapshots. */
    void inherit(String snapshot) {
        add(Answers.retryWhileUnavailable(() -> missingIn(snapshot)));
    }

    private List<MissingData.Range> missingIn(String name) {
        String volume = cluster.volume(id).volume().name();
        List<FoundSnapshot> snapshots = new LabelledSnapshots(cluster).ofVolume(volume);
        return snapshots.stream()
                .filter(found -> found.row().name().equals(name))
                .map(found -> MissingData.ranges(found.labels(), found.row().sizeBytes()))
                .findFirst()
                .orElse(List.of());
    }

    /** Records all that is missing after the volume's whole content was replaced. */
    void replace(List<MissingData.Range> ranges) {
        change(_ -> MissingData.adding("", ranges));
    }

    private synchronized void change(UnaryOperator<String> change) {
        var _ =
                Answers.retryWhileUnavailable(() -> {
                    VolumeRow volume = cluster.volume(id).volume();
                    String before = volume.labels().getOrDefault(MissingData.LABEL, "");
                    String after = change.apply(before);
                    if (!after.equals(before)) {
                        cluster.submit(
                                after.isEmpty()
                                        ? new Command.SetLabels(
                                                volume.name(), Map.of(), Set.of(MissingData.LABEL))
                                        : new Command.SetLabels(
                                                volume.name(),
                                                Map.of(MissingData.LABEL, after),
                                                Set.of()),
                                Answer.Volume.class);
                    }
                    return after;
                });
    }
}
