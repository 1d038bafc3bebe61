package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.api.Internal;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.ops.explain.Conditions;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The output of {@code ashlar volume list}: the fields of a {@link VolumesReport}, and the
 * condition of each volume.
 */
@Internal
public record VolumeListReport(List<Row> volumes, Optional<String> next) implements Report {

    /** One volume. */
    @Internal
    public record Row(@JsonUnwrapped VolumesReport.Volume volume, ConditionReport condition) {

        /** Adds to the state of the mirrors what it does not show. */
        String healthText() {
            String state = volume.healthText(condition.usableMirrors());
            if (volume.rewrite().isPresent()
                    || volume.health().equals("unavailable")
                    || condition.causes().isEmpty()) {
                return state;
            }
            String note;
            if (List.of("replica", "no-primary").contains(condition.causes().getFirst())) {
                note = condition.causes().getFirst().replace('-', ' ');
            } else if (condition.causes().getFirst().equals("parent-damaged")) {
                note = "parent damaged";
            } else if (!condition.readable().equals("yes")) {
                note = condition.readable().equals("no") ? "read errors" : "I/O unknown";
            } else if (condition.writable().equals("no")) {
                note = condition.causes().contains("device-full") ? "no space" : "writes wait";
            } else {
                return state;
            }
            return state.equals("healthy") ? note : state + ", " + note;
        }
    }

    /** Builds the report for listed volumes, and asks the metadata leader for their conditions. */
    public static VolumeListReport ask(MetadataClient metadata, Answer.Volumes listed) {
        VolumesReport report = VolumesReport.of(listed);
        return new VolumeListReport(rows(metadata, report.volumes()), report.next());
    }

    /** Adds the conditions to listed volumes. */
    public static List<Row> rows(MetadataClient metadata, List<VolumesReport.Volume> volumes) {
        Map<VolumeId, VolumeCondition> conditions =
                Conditions.of(
                        metadata,
                        volumes.stream().map(volume -> new VolumeId(volume.id())).toList());
        return volumes.stream()
                .map(volume -> {
                    Optional<VolumeCondition> condition =
                            Optional.ofNullable(conditions.get(new VolumeId(volume.id())));
                    return new Row(
                            condition.map(volume::with).orElse(volume),
                            ConditionReport.of(condition));
                })
                .toList();
    }

    @Override
    public String text() {
        return new VolumesReport.Listing().text(this);
    }
}
