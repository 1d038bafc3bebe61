package io.ashlar.ops.volume.api;

import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static io.ashlar.ops.api.route.Access.READ;
import static io.ashlar.ops.api.route.Access.READ_CLUSTER;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeState;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.job.Job;
import io.ashlar.ops.api.job.JobResult;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.ListFilters;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Parameter;
import io.ashlar.ops.api.route.Policy;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.health.ClusterTables;
import io.ashlar.ops.health.VolumeDiagnosis;
import io.ashlar.ops.health.api.Diagnosis;
import io.ashlar.ops.report.NbdUris;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.volume.HandoverReport;
import io.ashlar.ops.volume.VolumeCreation;
import io.ashlar.ops.volume.VolumeDeletion;
import io.ashlar.ops.volume.VolumeFlatten;
import io.ashlar.ops.volume.VolumeGrowth;
import io.ashlar.ops.volume.VolumeHandover;
import io.ashlar.ops.volume.VolumeLabels;
import io.ashlar.ops.volume.VolumeLookup;
import io.ashlar.ops.volume.VolumeReport;
import io.ashlar.ops.volume.VolumeSettingsChange;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes that list, create, change and delete volumes. */
public record VolumeRoutes(ApiSettings settings, JobRunner jobs) {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeRoutes.class);

    private static final Parameter HEALTH =
            Parameter.text(
                    "health",
                    "Lists only volumes that are `healthy`, `degraded` or `unavailable`.");

    private static final Parameter FORCE =
            Parameter.flag("force", "Deletes it even while it is attached or published.");
    private static final Parameter SNAPSHOTS =
            Parameter.flag("snapshots", "Also deletes its snapshots.");
    private static final Parameter KEEP_SNAPSHOTS =
            Parameter.flag("keepSnapshots", "Keeps its snapshots, and its name reserved.");
    private static final Parameter PURGE =
            Parameter.flag(
                    "purge",
                    "Does not keep it for the undelete period. Only for an administrator.");

    record NewVolume(
            @TextForm(name = true) String name,
            @JsonPropertyDescription("A multiple of the block size.") long size,
            @JsonPropertyDescription("512, which is the default, or 4096.")
                    Optional<Integer> blockSize,
            @JsonPropertyDescription("The unit of placement. The default is 16 GiB.")
                    Optional<Long> extentSize,
            Optional<Boolean> encrypted,
            @JsonPropertyDescription("`zstd` or `off`. An encrypted volume cannot be compressed.")
                    Optional<String> compression,
            Optional<Policy> policy,
            Optional<Map<String, String>> labels) {}

    record Setting(
            @JsonPropertyDescription("Its field in `policy`.") String name,
            @JsonPropertyDescription("Its option on the command line.") String option,
            @JsonPropertyDescription("A placeholder for its value, or all values separated by `|`.")
                    String syntax,
            String description) {
        static Setting of(VolumeSetting setting) {
            return new Setting(
                    setting.key(), setting.option(), setting.type().label(), setting.help());
        }
    }

    record SettingList(List<Setting> settings) {}

    record NewSize(
            @JsonPropertyDescription("The new total size.") long size,
            @JsonPropertyDescription("Also makes NBD clients reconnect, so that they see it.")
                    Optional<Boolean> reconnect) {}

    record NewCompression(@JsonPropertyDescription("`zstd` or `off`.") String compression) {}

    record NewName(
            @TextForm(name = true) String name,
            @JsonPropertyDescription(
                            "Frees its old names. Otherwise they stay reserved, so that NBD clients can reconnect.")
                    Optional<Boolean> force) {}

    public record LabelChange(
            @JsonPropertyDescription("The labels to add or replace.")
                    Optional<Map<String, String>> set,
            @JsonPropertyDescription("The keys of the labels to remove.")
                    Optional<List<String>> remove) {}

    record NewCoordinator(
            @JsonPropertyDescription("The server. By default, one with a mirror.")
                    Optional<String> to) {}

    record Placement(
            @JsonPropertyDescription(
                            "The NBD URIs of the volume, best first, for use while it is not published.")
                    List<String> uris,
            List<VolumeReport.Mirror> mirrors) {}

    public List<Route> routes() {
        return List.of(
                Route.of("GET /v1/volumes", "listVolumes", READ, "Lists volumes by name.")
                        .with(
                                ListFilters.PREFIX,
                                HEALTH,
                                ListFilters.LABEL,
                                ListFilters.ID,
                                VolumeSearch.SEARCH,
                                VolumeSearch.SORT,
                                VolumeSearch.PARENT)
                        .lists(Volume.class, VolumeRoutes::list),
                Route.of(
                                "POST /v1/volumes",
                                "createVolume",
                                CHANGE_VOLUMES,
                                "Creates an empty volume.")
                        .answers(201, NewVolume.class, Volume.class, this::create),
                Route.of("GET /v1/volumes/{volume}", "getVolume", READ, "Shows a volume.")
                        .answers(200, Volume.class, VolumeRoutes::show),
                Route.of(
                                "DELETE /v1/volumes/{volume}",
                                "deleteVolume",
                                CHANGE_VOLUMES,
                                "Deletes a volume and its data.")
                        .with(FORCE, SNAPSHOTS, KEEP_SNAPSHOTS, PURGE)
                        .performs(VolumeRoutes::delete),
                Route.of(
                                "GET /v1/volumes/{volume}/placement",
                                "getPlacement",
                                READ,
                                "Shows a volume's mirrors and NBD addresses.")
                        .answers(200, Placement.class, VolumeRoutes::placement),
                Route.of(
                                "GET /v1/volumes/{volume}/diagnosis",
                                "explainVolume",
                                READ_CLUSTER,
                                "Explains a volume's problems: their causes, and what to do.")
                        .answers(200, Diagnosis.class, VolumeRoutes::explain),
                Route.of(
                                "GET /v1/volume-settings",
                                "describeVolumeSettings",
                                READ,
                                "Describes the settings that volumes have in this version.")
                        .answers(
                                200,
                                SettingList.class,
                                _ ->
                                        new SettingList(
                                                Arrays.stream(VolumeSetting.values())
                                                        .map(Setting::of)
                                                        .toList())),
                Route.of(
                                "PATCH /v1/volumes/{volume}/policy",
                                "changePolicy",
                                CHANGE_VOLUMES,
                                "Changes a volume's settings. If one is refused, none is changed.")
                        .answers(
                                200,
                                Policy.class,
                                Volume.class,
                                (call, wanted) -> change(call, wanted.settings())),
                Route.of(
                                "PATCH /v1/volumes/{volume}/labels",
                                "changeLabels",
                                CHANGE_VOLUMES,
                                "Adds, replaces or removes labels.")
                        .answers(200, LabelChange.class, Volume.class, VolumeRoutes::changeLabels),
                Route.of(
                                "PUT /v1/volumes/{volume}/compression",
                                "setCompression",
                                CHANGE_VOLUMES,
                                "Turns a volume's compression on or off.")
                        .answers(
                                200,
                                NewCompression.class,
                                Volume.class,
                                (call, wanted) ->
                                        change(
                                                call,
                                                VolumeSettings.NONE.with(
                                                        VolumeSetting.COMPRESSION,
                                                        wanted.compression))),
                Route.of(
                                "POST /v1/volumes/{volume}/grow",
                                "growVolume",
                                CHANGE_VOLUMES,
                                "Grows a volume. It answers when the new size is served.")
                        .answers(200, NewSize.class, Volume.class, VolumeRoutes::grow),
                Route.of(
                                "POST /v1/volumes/{volume}/rename",
                                "renameVolume",
                                CHANGE_VOLUMES,
                                "Renames a volume, which keeps its id.")
                        .answers(200, NewName.class, Volume.class, VolumeRoutes::rename),
                Route.of(
                                "POST /v1/volumes/{volume}/handover",
                                "handOverVolume",
                                CHANGE_VOLUMES,
                                "Moves a volume's coordinator to another server.")
                        .answers(
                                200,
                                NewCoordinator.class,
                                HandoverReport.class,
                                VolumeRoutes::handOver),
                Route.of(
                                "POST /v1/volumes/{volume}/flatten",
                                "flattenVolume",
                                CHANGE_VOLUMES,
                                "Makes a clone independent of its parent snapshot.")
                        .answers(202, Job.class, this::flatten));
    }

    private static Page<Volume> list(Call call) {
        Paging paging = call.paging();
        String prefix = ListFilters.prefix(call);
        Optional<VolumeState> state = call.text(HEALTH).map(VolumeRoutes::state);
        if (VolumeSearch.isWanted(call)) {
            return new VolumeSearch(call).page(prefix, state);
        }
        VolumeSelection selection =
                new VolumeSelection(prefix, state, paging.after(), paging.limit());
        Answer.Volumes page =
                ListFilters.id(call)
                        .map(id ->
                                new VolumeLookup(call.cluster())
                                        .withId(new VolumeId(id), selection))
                        .orElseGet(() ->
                                call.cluster()
                                        .ask(
                                                new Query.ListVolumes(true, selection),
                                                Answer.Volumes.class));
        return Paging.page(
                Volume.of(call, page).stream()
                        .filter(volume -> ListFilters.hasLabel(call, volume.labels()))
                        .toList(),
                page.next());
    }

    private static VolumeState state(String text) {
        return Arrays.stream(VolumeState.values())
                .filter(state -> state.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.INVALID,
                                "parameter 'health' must be healthy, degraded or unavailable"));
    }

    private static Volume show(Call call) {
        String name = call.volume();
        Answer.Volumes found =
                call.cluster()
                        .ask(
                                new Query.ListVolumes(true, VolumeSelection.named(name)),
                                Answer.Volumes.class);
        return Volume.of(call, found).stream()
                .filter(volume -> volume.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND, "there is no volume '" + name + "'"));
    }

    private Volume create(Call call, NewVolume wanted) {
        String name = call.volume(wanted.name);
        VolumePolicy policy =
                VolumeSettings.DEFAULT_POLICY.withKey(
                        settings.newKey(call.cluster(), wanted.encrypted.orElse(false)));
        return Volume.created(
                new VolumeCreation(
                                call.cluster(),
                                Policy.given(wanted.policy, wanted.compression),
                                call.labels(wanted.labels))
                        .create(
                                name,
                                wanted.size,
                                wanted.extentSize.orElse(0L),
                                policy,
                                wanted.blockSize.orElse(VolumeRow.DEFAULT_BLOCK_BYTES)),
                Optional.empty());
    }

    private static void delete(Call call) {
        new VolumeDeletion(call.cluster(), call.cluster()::tls)
                .run(
                        new Command.DeleteVolume(
                                call.volume(),
                                call.flag(FORCE),
                                call.flag(SNAPSHOTS),
                                call.flag(KEEP_SNAPSHOTS),
                                Optional.empty(),
                                call.flag(PURGE)),
                        LOG::warn);
    }

    private static Placement placement(Call call) {
        VolumeReport report =
                VolumeReport.of(
                        call.cluster().volume(call.volume()),
                        NbdUris.of(NbdUris.awaitReport(call.cluster())));
        return new Placement(report.uris(), report.mirrors());
    }

    private static Diagnosis explain(Call call) {
        VolumeView view = call.cluster().volumeOrRetained(call.volume());
        return Diagnosis.of(
                VolumeDiagnosis.ask(call.cluster(), view, ClusterTables.ask(call.cluster())));
    }

    static Volume change(Call call, VolumeSettings wanted) {
        return Volume.of(new VolumeSettingsChange(call.cluster(), call.volume()).run(wanted));
    }

    private static Volume changeLabels(Call call, LabelChange wanted) {
        Set<String> removed = Set.copyOf(wanted.remove.orElse(List.of()));
        Map<String, String> set = wanted.set.orElse(Map.of());
        call.checkLabels(set.keySet());
        call.checkLabels(removed);
        return Volume.of(new VolumeLabels(call.cluster()).run(call.volume(), set, removed));
    }

    private static Volume grow(Call call, NewSize wanted) {
        return Volume.of(
                new VolumeGrowth(call.cluster(), call.volume())
                        .run(wanted.size, wanted.reconnect.orElse(false)));
    }

    private static Volume rename(Call call, NewName wanted) {
        Command rename =
                new Command.RenameVolume(
                        call.volume(), call.volume(wanted.name), wanted.force.orElse(false));
        return Volume.of(call.cluster().submit(rename, Answer.Volume.class).view());
    }

    private static HandoverReport handOver(Call call, NewCoordinator wanted) {
        Optional<ServerId> to = wanted.to.map(name -> Arguments.checked(() -> new ServerId(name)));

        return new VolumeHandover(call.cluster(), call.volume()).run(to);
    }

    private Job flatten(Call call) {
        String name = call.volume();
        JobRunner.requireForNewJob(call, () -> call.cluster().volume(name));
        return jobs.start(
                call,
                name,
                job -> {
                    new VolumeFlatten(job.cluster(), name).run(Optional.empty(), job);
                    return JobResult.NONE;
                });
    }
}
