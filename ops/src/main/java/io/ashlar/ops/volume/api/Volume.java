package io.ashlar.ops.volume.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeContent;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Caller;
import io.ashlar.ops.api.route.Located;
import io.ashlar.ops.api.route.Policy;
import io.ashlar.ops.api.route.Tagged;
import io.ashlar.ops.report.ClientReport;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.volume.ConditionReport;
import io.ashlar.ops.volume.Conditions;
import io.ashlar.ops.volume.InitialCopies;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A volume, as the API shows it. It names no volume outside the token's prefix. */
public record Volume(
        String name,
        @JsonPropertyDescription("Never changes, and is never reused.") long id,
        long size,
        @JsonPropertyDescription("The logical block size that NVMe hosts see.") int blockSize,
        Map<String, String> labels,
        Policy policy,
        boolean encrypted,
        @JsonPropertyDescription("`zstd` or `off`.") String compression,
        @JsonPropertyDescription("Whether it still shares blocks with a parent snapshot.")
                boolean dependent,
        @JsonPropertyDescription("The server that holds its lease, if it is in use.")
                Optional<String> coordinator,
        @JsonPropertyDescription(
                        "`healthy`, `degraded` or `unavailable`. Absent in the answer to a change.")
                @TextForm(values = {"healthy", "degraded", "unavailable"})
                Optional<String> health,
        @JsonPropertyDescription(
                        "What clients can do with it now. Absent in the answer to a change.")
                Optional<ConditionReport> condition,
        @JsonPropertyDescription(
                        "Describes its revert, restore or import, if one has not ended. It cannot be used until then.")
                Optional<String> rewrite,
        @JsonPropertyDescription(
                        "The value for `If-Match`. It changes with the id, name, size, policy and labels.")
                String etag,
        @JsonPropertyDescription(
                        "The data that it stores, for one mirror, without snapshots and its parent's data. Absent while unknown, and in the answer to a change.")
                Optional<Long> usedBytes,
        @JsonPropertyDescription(
                        "The snapshot on which it depends, as `VOLUME@NAME`, if the token may see it. Absent in the answer to a change.")
                Optional<String> parent,
        @JsonPropertyDescription(
                        "Whether its deletion is refused. Absent in the answer to a change.")
                Optional<Boolean> deleteProtection,
        @JsonPropertyDescription(
                        "What a new volume lacks of its mirrors, or a clone of its parent, if anything. Only in the answer that creates it.")
                Optional<String> warning,
        @JsonPropertyDescription(
                        "The clients that have it attached. Absent while unknown, and in the answer to a change.")
                Optional<List<ClientReport>> clients)
        implements Located, Tagged {

    /** Describes a volume in the answer to a change. */
    static Volume of(VolumeView view) {
        VolumeRow row = view.volume();
        return of(row, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Describes a new volume, with what it lacks of its parent or of its mirrors. */
    public static Volume created(VolumeView view, Optional<String> omissions) {
        Optional<String> warning =
                Stream.of(omissions, InitialCopies.warning(view))
                        .flatMap(Optional::stream)
                        .reduce((first, second) -> first + "; " + second);
        return Copy.of(Volume.class, of(view)).with(Volume::warning, warning).build();
    }

    /** Describes listed volumes with their health. */
    static List<Volume> of(Call call, Answer.Volumes listed) {
        Map<VolumeId, VolumeContent> contents = contents(call, listed);
        Map<VolumeId, VolumeCondition> conditions = Conditions.of(call.cluster(), listed);
        Function<VolumeId, Optional<List<ClientReport>>> clients =
                ClientReport.ask(
                        call.cluster(), listed.volumes().stream().map(VolumeRow::id).toList());
        boolean anonymous = call.token().equals(Caller.ANONYMOUS);
        List<Volume> volumes = new ArrayList<>();
        for (VolumeRow row : listed.volumes()) {
            Optional<VolumeCondition> condition = Optional.ofNullable(conditions.get(row.id()));
            Optional<VolumeHealth> health = listed.healthOf(volumes.size());
            volumes.add(
                    of(
                            row,
                            Optional.ofNullable(contents.get(row.id())),
                            condition.map(VolumeCondition::counts).or(() -> health),
                            Optional.of(ConditionReport.of(condition)),
                            clients.apply(row.id())
                                    .map(all ->
                                            anonymous ? ClientReport.withoutHostNames(all) : all)));
        }
        return volumes;
    }

    private static Volume of(
            VolumeRow row,
            Optional<VolumeContent> content,
            Optional<VolumeHealth> health,
            Optional<ConditionReport> condition,
            Optional<List<ClientReport>> clients) {
        VolumeSettings settings =
                content.map(known -> VolumeSettings.of(row, known.settings()))
                        .orElseGet(() -> VolumeSettings.of(row));
        return new Volume(
                row.name(),
                row.id().value(),
                row.sizeBytes(),
                row.blockBytes(),
                row.labels(),
                new Policy(
                        settings.with(VolumeSetting.MIN_COPIES, row.policy().minCopies()).byKey()),
                row.policy().key().isPresent(),
                VolumeCompression.of(row.labels()).toString(),
                row.parent().isPresent(),
                row.lease().holder().map(holder -> holder.server().name()),
                health.map(known ->
                        known.state(row.policy().mirrors()).name().toLowerCase(Locale.ROOT)),
                condition,
                RewriteRow.describe(row),
                "\"" + VolumeVersion.of(row).tag() + "\"",
                content.map(VolumeContent::dataBytes).filter(bytes -> bytes >= 0),
                content.map(VolumeContent::parent).filter(name -> !name.isEmpty()),
                content.map(_ -> settings.isSet(VolumeSetting.DELETE_PROTECTION)),
                Optional.empty(),
                clients);
    }

    static Map<VolumeId, VolumeContent> contents(Call call, Answer.Volumes listed) {
        Query query = new Query.ShowContents(listed.volumes().stream().map(VolumeRow::id).toList());
        return call.cluster().ask(query, Answer.Contents.class).volumes().stream()
                .collect(Collectors.toMap(VolumeContent::id, row -> row));
    }

    @Override
    public String location() {
        return "/v1/volumes/" + name;
    }
}
