package io.ashlar.ops.replication.api;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.replication.ChangeList;
import io.ashlar.ops.replication.GroupOffer;
import io.ashlar.ops.replication.OpenPoints;
import io.ashlar.ops.replication.PeerMessages;
import io.ashlar.ops.replication.PointReader;
import io.ashlar.ops.replication.RemoteChange;
import io.ashlar.ops.replication.RemoteCluster;
import io.ashlar.ops.replication.RemotesReport;
import java.util.List;

/** The routes that configure remotes, and those that their runners call. */
public final class RemoteRoutes {
    private static final String POINTS = "POST /v1/replications/{replication}/points";

    private final OpenPoints points = new OpenPoints();

    public List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/remotes",
                                "listRemotes",
                                Access.READ_CLUSTER,
                                "Lists the clusters from which this one pulls replicas.")
                        .lists(
                                RemotesReport.Remote.class,
                                call -> call.paging().of(all(call), RemotesReport.Remote::name)),
                Route.of(
                                "PUT /v1/remotes/{remote}",
                                "setRemote",
                                Access.CHANGE_CLUSTER,
                                "Adds a remote, or changes the given settings.")
                        .answers(
                                200,
                                RemoteChange.class,
                                RemotesReport.Remote.class,
                                RemoteRoutes::set),
                Route.of(
                                "DELETE /v1/remotes/{remote}",
                                "removeRemote",
                                Access.CHANGE_CLUSTER,
                                "Removes a remote of which this cluster has no replicas.")
                        .performs(call ->
                                call.cluster()
                                        .submit(
                                                new Command.RemoveRemote(call.path("remote")),
                                                Answer.Done.class)),
                Route.of(
                                "GET /v1/replication-offers",
                                "listOffers",
                                Access.REPLICATE,
                                "Lists the groups that are offered to the token's remote.")
                        .answers(
                                200,
                                RemoteCluster.OfferedGroups.class,
                                call -> served(call).groups()),
                Route.of(
                                POINTS,
                                "exchangePoint",
                                Access.REPLICATE,
                                "Tells the state of the caller's side of a group, and requests or releases a point.")
                        .answers(
                                200,
                                PeerMessages.PointRequest.class,
                                GroupOffer.class,
                                (call, request) -> served(call).call(name(call), request.toCall())),
                Route.of(
                                "POST /v1/replications/{replication}/settings",
                                "exchangeSettings",
                                Access.REPLICATE,
                                "Tells the replica's period, and returns the settings of the primary's volumes.")
                        .answers(
                                200,
                                PeerMessages.SettingsRequest.class,
                                GroupSettings.class,
                                this::settings),
                Route.of(
                                POINTS + "/{point}/changes",
                                "listPointChanges",
                                Access.REPLICATE,
                                "Lists what has changed in a volume of the offered point.")
                        .answers(
                                200,
                                PeerMessages.ChangesRequest.class,
                                ChangeList.class,
                                (call, request) ->
                                        reader(call, request.id(), request.volume())
                                                .changes(request.since(), request.offset())),
                Route.of(
                                POINTS + "/{point}/read",
                                "readPoint",
                                Access.REPLICATE,
                                "Reads up to 1 MiB of the offered point: a CRC32C for each 4 KiB, and then a zstd frame.")
                        .sendsBytes(
                                PeerMessages.ReadRequest.class,
                                (call, request) ->
                                        PeerMessages.encode(
                                                reader(call, request.id(), request.volume())
                                                        .read(request.ranges()))));
    }

    private static List<RemotesReport.Remote> all(Call call) {
        return RemotesReport.of(call.cluster().ask(new Query.ListRemotes(), Answer.Remotes.class))
                .remotes();
    }

    private static RemotesReport.Remote set(Call call, RemoteChange change) {
        change.apply(call.cluster(), call.path("remote"));
        return all(call).stream()
                .filter(remote -> remote.name().equals(call.path("remote")))
                .findAny()
                .orElseThrow(() -> call.notFound("remote"));
    }

    private GroupSettings settings(Call call, PeerMessages.SettingsRequest request) {
        return served(call)
                .settings(
                        name(call),
                        PeerMessages.uuid(request.id()),
                        Arguments.checked(() -> new Period(request.periodSeconds())));
    }

    private static String name(Call call) {
        return Call.name("replication group", call.path("replication"));
    }

    private RemoteCluster served(Call call) {
        return call.clusterWithoutKey().servedToRemote(points);
    }

    private PointReader reader(Call call, String id, int volume) {
        return served(call).reader(name(call), PeerMessages.uuid(id), call.number("point"), volume);
    }
}
