package io.ashlar.ops.machine.api;

import static io.ashlar.ops.api.route.Access.READ;
import static io.ashlar.ops.api.route.Access.READ_CLUSTER;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.Version;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.health.OutagesReport;
import io.ashlar.ops.health.StatusReport;
import io.ashlar.ops.health.TopReport;
import io.ashlar.ops.machine.BalanceSummary;
import io.ashlar.ops.machine.ClusterCapacity;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.volume.Conditions;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The routes that describe the cluster as a whole, and the caller's token. */
public final class ClusterRoutes {

    record Cluster(
            String id,
            @JsonPropertyDescription("The bytes of all online devices.") long rawCapacity,
            @JsonPropertyDescription(
                            "The total size of the new volumes with three mirrors that fit without overcommitting. Empty volumes lower it; see `writable`.")
                    long available,
            @JsonPropertyDescription(
                            "The size of the largest volume with three mirrors that can be created.")
                    long largestVolume,
            @JsonPropertyDescription("The version of Ashlar that serves this API.") String version,
            @JsonPropertyDescription(
                            "The data that volumes with three mirrors can still write, whatever is provisioned. Absent while no device has reported.")
                    Optional<Long> writable) {}

    record Health(
            @JsonPropertyDescription(
                            "Whether all servers are alive and have reported, and there are no problems other than warnings of a later outage.")
                    boolean healthy,
            @JsonPropertyDescription("The leader of the metadata group.") String leader,
            int servers,
            int serversAlive,
            int volumes,
            int volumesDegraded,
            @JsonPropertyDescription("Volumes that cannot be served.")
                    Optional<Integer> volumesUnavailable,
            @JsonPropertyDescription("Available volumes whose writes wait or fail.")
                    Optional<Integer> volumesUnwritable,
            @JsonPropertyDescription(
                            "Live servers that have not yet reported their state to the leader.")
                    List<String> serversUnknown,
            List<Warning> problems,
            @JsonPropertyDescription(
                            "Volumes without a recent backup, and recovery kits without a confirmed copy.")
                    Optional<List<Warning>> reminders) {}

    record Token(
            String name,
            @JsonPropertyDescription("`viewer`, `volumes`, `operator` or `admin`.")
                    @TextForm(values = {"viewer", "volumes", "operator", "admin"})
                    String role,
            @JsonPropertyDescription("The token sees only volumes whose names start with this.")
                    String prefix,
            @TextForm(time = true) String expires,
            @JsonPropertyDescription("The limit on the total size of those volumes.")
                    Optional<Long> quotaBytes,
            @JsonPropertyDescription("The limit on their number.") Optional<Long> quotaVolumes,
            long usedBytes,
            long usedVolumes,
            @JsonPropertyDescription(
                            "The limit on `reservedBytes` of `/v1/space`, which includes mirrors and snapshots.")
                    Optional<Long> quotaStoredBytes,
            @JsonPropertyDescription("The limit on `snapshots` of `/v1/space`.")
                    Optional<Long> quotaSnapshots,
            @JsonPropertyDescription("The limit on `snapshotDataBytes` of `/v1/space`.")
                    Optional<Long> quotaSnapshotBytes) {}

    record Rates(
            @JsonPropertyDescription("The busiest first. Each server reports at most 100.")
                    List<VolumeRate> volumes) {}

    record VolumeRate(
            String volume,
            long reads,
            long writes,
            long readBytes,
            long writtenBytes,
            @JsonPropertyDescription("The mean latency.") double waitMillis,
            @JsonPropertyDescription("The bytes that its resyncs have yet to copy.")
                    Optional<Long> copyLeftBytes) {}

    private ClusterRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/cluster",
                                "getCluster",
                                READ,
                                "Shows the cluster's id and capacity.")
                        .answers(200, Cluster.class, ClusterRoutes::cluster),
                Route.of(
                                "GET /v1/health",
                                "getHealth",
                                READ_CLUSTER,
                                "Shows the cluster's health and problems.")
                        .answers(200, Health.class, call -> health(call.cluster())),
                Route.of(
                                "GET /v1/rates",
                                "getRates",
                                READ,
                                "Shows the client I/O per second of the volumes that have any.")
                        .answers(200, Rates.class, ClusterRoutes::rates),
                Route.of(
                                "GET /v1/token",
                                "getToken",
                                READ,
                                "Shows the caller's token, with the use of its quota.")
                        .answers(200, Token.class, ClusterRoutes::token));
    }

    private static Cluster cluster(Call call) {
        ClusterCapacity capacity = call.cluster().capacity();
        return new Cluster(
                call.cluster().clusterId().toString(),
                capacity.rawBytes(),
                capacity.free().availableBytes(),
                capacity.free().largestBytes(),
                Version.CURRENT,
                capacity.writableBytes());
    }

    private static Rates rates(Call call) {
        return new Rates(
                TopReport.of(call.cluster().serverDetails().reports().values()).volumes().stream()
                        .map(row ->
                                new VolumeRate(
                                        row.volume(),
                                        row.reads(),
                                        row.writes(),
                                        row.readBytes(),
                                        row.writtenBytes(),
                                        row.waitMillis(),
                                        Optional.of(row.copyLeftBytes())))
                        .toList());
    }

    private static Health health(MetadataClient metadata) {
        Answer.Status answer = metadata.ask(new Query.ShowStatus(), Answer.Status.class);
        Answer.Servers servers = metadata.serverDetails();
        StatusReport status = StatusReport.of(answer, List.of(), BalanceSummary.ask(metadata));
        OutagesReport outages = OutagesReport.ask(metadata, answer);
        List<String> unknown = Conditions.unreported(servers).stream().map(ServerId::name).toList();
        return new Health(
                unknown.isEmpty()
                        && status.problems().stream()
                                .allMatch(problem ->
                                        ProblemKind.severityOf(problem.kind())
                                                == ProblemKind.Severity.ADVANCE_WARNING)
                        && status.volumesDegraded() == 0
                        && status.serversAlive() == status.servers(),
                status.leader(),
                status.servers(),
                status.serversAlive(),
                status.volumes(),
                status.volumesDegraded(),
                Optional.of(outages.volumesUnavailable()),
                Optional.of(outages.volumesUnwritable()),
                unknown,
                status.problems(),
                Optional.of(status.reminders()));
    }

    private static Token token(Call call) {
        TokenRow token = call.token();
        Quota used =
                call.cluster().ask(new Query.ListTokens(), Answer.Tokens.class).usage().getFirst();
        return new Token(
                token.name(),
                token.role().name().toLowerCase(Locale.ROOT),
                token.prefix(),
                Instant.ofEpochMilli(token.expiresAtMillis()).toString(),
                limit(token.quota().bytes()),
                limit(token.quota().volumes()),
                used.bytes(),
                used.volumes(),
                limit(token.limits().storedBytes()),
                limit(token.limits().snapshots()),
                limit(token.limits().snapshotBytes()));
    }

    private static Optional<Long> limit(long value) {
        return Optional.of(value).filter(_ -> value > 0);
    }
}
