package io.ashlar.ops.health.api;

import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.health.SafetyReport;
import java.util.List;

/** The route that shows how well the volumes are protected. */
public final class SafetyRoutes {

    private SafetyRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/safety",
                                "getSafety",
                                Access.READ_CLUSTER,
                                "Shows the copies, snapshots, backups and replicas of the volumes that are most at risk.")
                        .with(Paging.LIMIT)
                        .answers(
                                200,
                                SafetyReport.class,
                                call -> SafetyReport.ask(call.cluster(), call.paging().limit())));
    }
}
