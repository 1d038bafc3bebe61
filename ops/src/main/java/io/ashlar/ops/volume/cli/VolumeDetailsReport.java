package io.ashlar.ops.volume.cli;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.DrillReport;
import io.ashlar.ops.cluster.VolumeSpaceReport;
import io.ashlar.ops.host.HostPathsReport;
import io.ashlar.ops.report.ClientReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.volume.Conditions;
import io.ashlar.ops.volume.HostPublicationReport;
import io.ashlar.ops.volume.LastBackup;
import io.ashlar.ops.volume.VolumeReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * The output of {@code ashlar volume show}.
 *
 * @param volume its fields are fields of this report's JSON
 * @param drills the restore drills of its backup schedules, which name only this volume
 * @param settings the settings that are not in the volume's row
 * @param recoverable whether it is deleted, and can be undeleted
 */
public record VolumeDetailsReport(
        @JsonUnwrapped VolumeReport volume,
        List<HostPathsReport> hostPaths,
        List<DrillReport> drills,
        List<Required> authRequired,
        Optional<VolumeSpaceReport> space,
        Optional<List<ClientReport>> clients,
        @JsonIgnore VolumeSettings settings,
        boolean recoverable)
        implements Report {

    /** A publication whose host must authenticate. */
    public record Required(String name, String host) {}

    /** Asks the metadata leader for all that it knows about a volume. */
    public static VolumeDetailsReport ask(MetadataClient metadata, VolumeView view) {
        VolumeId id = view.volume().id();
        VolumeReport volume = VolumeReport.ask(metadata, view);
        List<HostPaths> paths = Conditions.ofHosts(metadata, view);
        Answer.Jobs jobs = metadata.ask(new Query.ListJobs(List.of(id)), Answer.Jobs.class);
        return new VolumeDetailsReport(
                volume,
                volume.nvme().stream().map(host -> HostPathsReport.of(host, paths)).toList(),
                DrillReport.read(
                        metadata, Map.of(id, volume.name()), jobs.jobs(), LastBackup.now(jobs)),
                volume.nvme().stream()
                        .filter(host -> HostPublicationReport.of(host, view).requireAuth())
                        .map(host -> new Required(host.name(), host.host()))
                        .toList(),
                VolumeSpaceReport.ask(metadata, id),
                ClientReport.ask(metadata, List.of(id)).apply(id),
                VolumeSettings.DEFAULTS
                        .in(VolumeSetting.Storage.TABLE)
                        .with(VolumeSettings.parse(metadata.storedSettings(id))),
                view.volume().recoverable());
    }

    @JsonAnyGetter
    Map<String, Object> fields() {
        return settings.byKey();
    }

    @Override
    public String text() {
        StringJoiner text = new StringJoiner("\n\n").add(volume.text());
        hostPaths.forEach(host -> text.add(host.text()));
        if (!drills.isEmpty()) {
            text.add(DrillReport.table(drills).stripLeading());
        }
        if (!authRequired.isEmpty()) {
            text.add(
                    authRequired.stream()
                            .map(one -> one.host + " must authenticate for " + one.name)
                            .collect(Collectors.joining("\n")));
        }
        space.ifPresent(known -> text.add("space\n" + known.text()));
        clients.filter(all -> !all.isEmpty())
                .ifPresent(all -> text.add("attached clients\n" + table(all)));
        VolumeSettings others =
                settings.only(settings::isSet)
                        .only(setting -> setting != VolumeSetting.DELETE_PROTECTION);
        if (!others.isEmpty()) {
            text.add("settings: " + others.toOptions());
        }
        if (settings.isSet(VolumeSetting.DELETE_PROTECTION)) {
            text.add("protected from deletion");
        }
        if (recoverable) {
            text.add("deleted, and kept for 'ashlar volume undelete'");
        }
        return text.toString();
    }

    private static TextTable table(List<ClientReport> clients) {
        TextTable table = new TextTable("CLIENT", "PROTOCOL", "THROUGH");
        clients.forEach(
                one -> table.row(one.client(), one.protocol(), String.join(", ", one.servers())));
        return table;
    }
}
