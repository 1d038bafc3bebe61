package io.ashlar.ops.volume.api;

import static io.ashlar.ops.api.route.Access.CHANGE_CLUSTER;
import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static io.ashlar.ops.api.route.Access.READ;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.ListFilters;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.volume.RecoverableVolumes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The routes that protect volumes from deletion, and list, undelete and purge deleted ones. */
public final class DeletionRoutes {

    record DeletedVolume(
            @JsonPropertyDescription(
                            "The name that it had. Other volumes may have had or taken it.")
                    String name,
            long id,
            long size,
            Map<String, String> labels,
            @TextForm(time = true) String deletedAt,
            @JsonPropertyDescription("When it is purged.") @TextForm(time = true)
                    String expiresAt) {

        static DeletedVolume of(RecoverableVolume volume) {
            VolumeRow row = volume.row();
            return new DeletedVolume(
                    row.name(),
                    row.id().value(),
                    row.sizeBytes(),
                    row.labels(),
                    Instant.ofEpochMilli(volume.deletedMillis()).toString(),
                    Instant.ofEpochMilli(volume.expiresMillis()).toString());
        }
    }

    record Undeletion(
            @JsonPropertyDescription("By default, the name that it had.") Optional<String> name) {}

    record DeleteProtection(boolean enabled) {}

    record UndeletePeriod(@JsonPropertyDescription("0 if a deletion is final.") long seconds) {}

    private DeletionRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.of(
                                "PUT /v1/volumes/{volume}/delete-protection",
                                "setDeleteProtection",
                                CHANGE_VOLUMES,
                                "Turns a volume's delete protection on or off. Only an administrator turns it off.")
                        .answers(
                                200,
                                DeleteProtection.class,
                                DeleteProtection.class,
                                DeletionRoutes::protect),
                Route.of(
                                "GET /v1/undelete-period",
                                "getUndeletePeriod",
                                READ,
                                "Shows how long a deleted volume can be undeleted.")
                        .answers(
                                200,
                                UndeletePeriod.class,
                                call ->
                                        new UndeletePeriod(
                                                call.cluster()
                                                        .ask(
                                                                new Query.ShowDeletion(),
                                                                Answer.Deletion.class)
                                                        .settings()
                                                        .undeletePeriod()
                                                        .map(Period::seconds)
                                                        .orElse(0L))),
                Route.of(
                                "GET /v1/deleted-volumes",
                                "listDeletedVolumes",
                                READ,
                                "Lists the deleted volumes that can be undeleted.")
                        .with(ListFilters.PREFIX)
                        .lists(DeletedVolume.class, DeletionRoutes::list),
                Route.of(
                                "POST /v1/deleted-volumes/{id}/undelete",
                                "undeleteVolume",
                                CHANGE_VOLUMES,
                                "Brings a deleted volume back, with its snapshots, settings, labels and schedules.")
                        .answers(200, Undeletion.class, Volume.class, DeletionRoutes::undelete),
                Route.of(
                                "DELETE /v1/deleted-volumes/{id}",
                                "purgeVolume",
                                CHANGE_CLUSTER,
                                "Frees the space of a deleted volume, which can then no longer be undeleted.")
                        .performs(call ->
                                call.cluster()
                                        .submit(
                                                new Command.PurgeVolume(id(call), 0, ""),
                                                Answer.Done.class)));
    }

    private static DeleteProtection protect(Call call, DeleteProtection wanted) {
        VolumeRoutes.change(
                call, VolumeSettings.NONE.with(VolumeSetting.DELETE_PROTECTION, wanted.enabled));
        return wanted;
    }

    private static Page<DeletedVolume> list(Call call) {
        Paging paging = call.paging();
        Answer.DeletedVolumes page =
                new RecoverableVolumes(call.cluster())
                        .page(ListFilters.prefix(call), paging.after(), paging.limit());
        return Paging.page(page.volumes().stream().map(DeletedVolume::of).toList(), page.next());
    }

    private static Volume undelete(Call call, Undeletion wanted) {
        return Volume.of(
                call.cluster()
                        .submit(
                                new Command.UndeleteVolume(
                                        id(call), wanted.name.map(call::volume).orElse("")),
                                Answer.Volume.class)
                        .view());
    }

    private static VolumeId id(Call call) {
        if (!call.path("id").matches("[1-9]\\d{0,17}")) {
            throw new StorageException(
                    ErrorCode.INVALID, "the id of a deleted volume is a positive number");
        }
        return new VolumeId(Long.parseLong(call.path("id")));
    }
}
