package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.ops.explain.Conditions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The output of {@code ashlar volume list}: the fields of a {@link VolumesReport}, and the
 * condition, the clients and the last backup of each volume.
 */
public record VolumeListReport(List<Row> volumes, Optional<String> next) implements Report {

    /** One volume. */
    public record Row(
            @JsonUnwrapped VolumesReport.Volume volume,
            ConditionReport condition,
            Optional<List<ClientReport>> clients,
            Optional<LastBackup> lastBackup) {

        /** Adds to the state of the mirrors what it does not show. */
        String healthText() {
            return stateText() + condition.source().map(copy -> " (" + copy + ")").orElse("");
        }

        private String stateText() {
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

    /** Adds the conditions, clients and backups to listed volumes. */
    public static List<Row> rows(MetadataClient metadata, List<VolumesReport.Volume> volumes) {
        if (volumes.isEmpty()) {
            return List.of();
        }
        List<VolumeId> ids = volumes.stream().map(volume -> new VolumeId(volume.id())).toList();
        Map<VolumeId, VolumeCondition> conditions = Conditions.of(metadata, ids);
        Function<VolumeId, Optional<List<ClientReport>>> clients =
                ClientReport.ask(metadata::ask, ids);
        Map<VolumeId, LastBackup> backups =
                LastBackup.byVolume(metadata.ask(new Query.ListJobs(ids), Answer.Jobs.class));
        return volumes.stream()
                .map(volume -> {
                    VolumeId id = new VolumeId(volume.id());
                    Optional<VolumeCondition> condition = Optional.ofNullable(conditions.get(id));
                    return new Row(
                            condition.map(volume::with).orElse(volume),
                            ConditionReport.of(condition),
                            clients.apply(id),
                            Optional.ofNullable(backups.get(id)));
                })
                .toList();
    }

    @Override
    public String text() {
        return new VolumesReport.Listing().text(this);
    }
}
