package io.ashlar.ops.machine.api;

import static io.ashlar.ops.api.route.Access.READ;

import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Caller;
import io.ashlar.ops.api.route.Parameter;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.cluster.SpaceReport;
import io.ashlar.ops.cluster.VolumeSpaceReport;
import io.ashlar.ops.machine.CapacityReport;
import java.util.List;

/** The routes that show what uses the space. */
public final class SpaceRoutes {

    private static final int DEFAULT_LIMIT = 100;
    private static final Parameter PREFIX =
            Parameter.text(
                    "prefix",
                    "Counts only the volumes whose names start with this. The default is the token's prefix.");
    private static final Parameter CLASS =
            Parameter.text(
                    "deviceClass",
                    "Counts only the mirrors on the devices of this class. It needs a token without a prefix.");
    private static final Parameter CURSOR =
            Parameter.text("cursor", "The `next` of the previous page.");
    private static final Parameter LIMIT =
            new Parameter(
                    "limit",
                    "integer",
                    "The maximum number of volumes, from 0 to %d. The default is %d."
                            .formatted(Query.ShowUsage.MAX_VOLUMES, DEFAULT_LIMIT));

    private static final Parameter MIRRORS =
            new Parameter(
                    "mirrors",
                    "integer",
                    "The number of mirrors of the pool's volumes. The default is 3.");
    private static final Parameter POOL_CLASS =
            Parameter.text("deviceClass", "The class of the pool's devices. By default, any.");

    private SpaceRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/space",
                                "getSpace",
                                READ,
                                "Shows the space by device class and by prefix, and the volumes that use the most.")
                        .with(PREFIX, CLASS, CURSOR, LIMIT)
                        .answers(200, SpaceReport.class, SpaceRoutes::space),
                Route.of(
                                "GET /v1/capacity",
                                "getCapacity",
                                READ,
                                "Shows the usable, used and provisioned bytes of the volumes with a prefix, counted for one mirror.")
                        .with(PREFIX, MIRRORS, POOL_CLASS)
                        .answers(200, CapacityReport.class, SpaceRoutes::capacity),
                Route.of(
                                "GET /v1/volumes/{volume}/space",
                                "getVolumeSpace",
                                READ,
                                "Shows the space of a volume and of each of its snapshots.")
                        .answers(200, VolumeSpaceReport.class, SpaceRoutes::volume));
    }

    private static SpaceReport space(Call call) {

        // Even the refusal of a prefix would tell whether a token has it.
        boolean anonymous = call.token().equals(Caller.ANONYMOUS);
        String prefix = anonymous ? "" : prefix(call);

        SpaceReport all =
                SpaceReport.ask(
                        call.cluster(),
                        new Query.ShowUsage(
                                prefix,
                                call.text(CLASS).orElse(""),
                                call.text(CURSOR).orElse(""),
                                call.text(LIMIT).map(Integer::parseInt).orElse(DEFAULT_LIMIT)));
        return anonymous
                ? new SpaceReport(all.classes(), List.of(), all.volumes(), all.next())
                : all;
    }

    private static VolumeSpaceReport volume(Call call) {
        return VolumeSpaceReport.ask(
                        call.cluster(),
                        call.cluster().volumeOrRetained(call.volume()).volume().id())
                .orElseThrow(() -> call.notFound("volume"));
    }

    private static CapacityReport capacity(Call call) {
        return call.cluster()
                .capacity(
                        prefix(call),
                        call.text(MIRRORS)
                                .map(Integer::parseInt)
                                .orElse(VolumeSettings.DEFAULT_POLICY.mirrors()),
                        call.text(POOL_CLASS).orElse(""));
    }

    private static String prefix(Call call) {
        String own = call.token().prefix();
        return call.text(PREFIX)
                .filter(wanted -> !own.startsWith(wanted))
                .map(call::volume)
                .orElse(own);
    }
}
