package io.ashlar.ops.api.resource;

import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.apiclient.relay.RelayMessages;
import io.ashlar.ops.backup.api.BackupRoutes;
import io.ashlar.ops.backup.api.RewriteRoutes;
import io.ashlar.ops.backup.api.ScheduleRoutes;
import io.ashlar.ops.backup.api.SelectorRoutes;
import io.ashlar.ops.backup.api.SourceRoutes;
import io.ashlar.ops.health.api.AuditRoutes;
import io.ashlar.ops.health.api.EventRoutes;
import io.ashlar.ops.health.api.HistoryRoutes;
import io.ashlar.ops.health.api.SafetyRoutes;
import io.ashlar.ops.host.api.HostKeyRoutes;
import io.ashlar.ops.machine.api.ClusterRoutes;
import io.ashlar.ops.machine.api.ServerRoutes;
import io.ashlar.ops.machine.api.SpaceRoutes;
import io.ashlar.ops.replication.api.RemoteRoutes;
import io.ashlar.ops.replication.api.ReplicationRoutes;
import io.ashlar.ops.snapshot.api.SnapshotRoutes;
import io.ashlar.ops.volume.api.DeletionRoutes;
import io.ashlar.ops.volume.api.PublicationRoutes;
import io.ashlar.ops.volume.api.VolumeRoutes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Lists all routes of the API. */
public final class Routes {

    private Routes() {}

    /**
     * Returns the routes by the tags under which OpenAPI groups them.
     *
     * @param peers probes the metadata peers, and blocks until they have answered
     */
    public static Map<String, List<Route>> byTag(
            ApiSettings settings, JobRunner jobs, Supplier<List<PeerState>> peers) {
        Map<String, List<Route>> routes = new LinkedHashMap<>();
        routes.put("cluster", ClusterRoutes.routes());
        routes.put("volumes", new VolumeRoutes(settings, jobs).routes());
        routes.put("deletion", DeletionRoutes.routes());
        routes.put("snapshots", new SnapshotRoutes(jobs).routes());
        routes.put("space", SpaceRoutes.routes());
        routes.put("publications", PublicationRoutes.routes());
        routes.put("hosts", HostKeyRoutes.routes());
        routes.put("backups", new BackupRoutes(settings, jobs).routes());
        routes.put("sources", new SourceRoutes(settings, jobs).routes());
        routes.put("rewrites", new RewriteRoutes(settings, jobs).routes());
        routes.put("schedules", new ScheduleRoutes(settings, jobs).routes());
        routes.put("selectors", new SelectorRoutes(settings, jobs).routes());
        routes.put("replication", new ReplicationRoutes(jobs).routes());
        routes.put("remotes", new RemoteRoutes().routes());
        routes.put("servers", new ServerRoutes(jobs, peers).routes());
        routes.put("safety", SafetyRoutes.routes());
        routes.put("history", HistoryRoutes.routes());
        routes.put("events", EventRoutes.routes());
        routes.put("audit", AuditRoutes.routes());
        routes.put("jobs", JobRoutes.routes());
        return routes;
    }

    /** Returns the routes that only the command line uses, which the OpenAPI file omits. */
    public static List<Route> forCommandLine(
            ApiSettings settings, JobRunner jobs, Supplier<RelayMessages.Peers> peers) {
        return Stream.concat(
                        new RelayRoutes(settings, peers).routes().stream(),
                        new BackupRoutes(settings, jobs).forCommandLine().stream())
                .toList();
    }
}
