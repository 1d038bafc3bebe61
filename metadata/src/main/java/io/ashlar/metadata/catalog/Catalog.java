package io.ashlar.metadata.catalog;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.audit.AuditLog;
import io.ashlar.metadata.catalog.audit.AuditedPlan;
import io.ashlar.metadata.catalog.health.VolumeScan;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * An in-memory metadata group with one peer and no log, for the simulator and tests. It validates
 * and applies commands with the same code as the Raft group. Not thread-safe.
 *
 * <p>This class has no clock, so it does not notice missed heartbeats. The caller must submit
 * {@link Command.ExpireServer} when a server's session times out, and {@link Command.ReturnServer}
 * when the server is back (see {@link Sessions}).
 */
public final class Catalog implements MetadataClient {

    private static final String PEER = "catalog@localhost:0";

    private final MemoryTables tables = new MemoryTables();
    private final NodeHeartbeats nodes = new NodeHeartbeats();
    private final KubernetesProblems kubernetes = new KubernetesProblems();
    private final Reachability reachability = new Reachability();
    private final Duration sessionTerm;
    private final LongSupplier clock;
    private long applied;

    /** Forms a cluster with a session term of two seconds. */
    public Catalog(ClusterId cluster) {
        this(cluster, Duration.ofSeconds(2), () -> 0);
    }

    /**
     * Forms a cluster that records cluster events.
     *
     * @param clock the source of the time, in ms since 1970
     */
    public Catalog(ClusterId cluster, Duration sessionTerm, LongSupplier clock) {
        this.sessionTerm = sessionTerm;
        this.clock = clock;
        apply(new Event.ClusterFormed(cluster, ClusterVersion.LATEST.level()), List.of());
    }

    @Override
    public Answer submit(Command command) {
        return switch (Planner.plan(tables, group(LeaderView.Scanned.NONE).view(), command)) {
            case Plan.Answered(Answer answer) -> answer;
            case Plan.Proposed(Event event) -> apply(event, List.of());
        };
    }

    /** Like {@link #submit(Command)}, but checks a caller's rights, and keeps the audit log. */
    public Answer submit(Caller caller, Command command) {
        AuditedPlan planned =
                AuditedPlan.of(tables, group(LeaderView.Scanned.NONE).view(), caller, command);
        return switch (planned.plan()) {
            case Plan.Answered(Answer answer) -> {
                planned.entries()
                        .forEach(entry -> AuditLog.append(tables, clock.getAsLong(), entry));
                yield answer;
            }
            case Plan.Proposed(Event event) -> apply(event, planned.entries());
        };
    }

    private Answer apply(Event event, List<AuditEntry> audit) {
        applied++;
        return switch (Chronicle.apply(
                tables, new Stamped(event, clock.getAsLong(), false, audit))) {
            case Outcome.Applied(Answer answer) -> answer;
            // The event was just planned against these tables, so its preconditions must hold.
            case Outcome.Stale(String reason) -> throw new IllegalStateException(reason);
        };
    }

    @Override
    public Answer ask(Query query) {
        if (query instanceof Query.Heartbeat heartbeat) {
            reachability.heard(heartbeat);
            nodes.heard(heartbeat, nanos());
        }
        if (query instanceof Query.NodeHeartbeat heartbeat) {
            return nodes.heard(heartbeat, nanos());
        }
        if (query instanceof Query.ShowNode node) {
            return nodes.state(node, nanos());
        }
        if (query instanceof Query.ReportProblems report) {
            kubernetes.heard(report, nanos());
        }
        if (query instanceof Query.ReportClients clients) {
            reachability.heard(clients);
        }
        if (query instanceof Query.AdmitClient client) {
            return reachability.admit(tables, client, nanos());
        }
        if (query instanceof Query.ReportSizes sizes) {
            return reachability.heard(sizes);
        }
        if (query instanceof Query.ReportPaths paths) {
            return reachability.heard(paths);
        }
        LeaderView.Scanned scanned =
                query.equals(new Query.ShowStatus())
                        ? new VolumeScan().poll(tables, clock.getAsLong(), 0)
                        : LeaderView.Scanned.NONE;
        return Reader.answer(tables, group(scanned), query);
    }

    private long nanos() {
        return clock.getAsLong() * 1_000_000;
    }

    private GroupState group(LeaderView.Scanned scanned) {
        long nowMillis = clock.getAsLong();
        reachability.poll(tables, nowMillis * 1_000_000);
        Map<ServerId, ServerReport> reports = reachability.reports(tables);
        LeaderView.Findings findings =
                new LeaderView.Findings(
                        reachability.impairments(tables),
                        List.of(),
                        kubernetes.current(nowMillis * 1_000_000),
                        scanned);
        return new GroupState(
                List.of(PEER),
                "catalog",
                applied,
                sessionTerm,
                LeaderView.of(
                                reports,
                                Reachability.cutOff(tables, reports),
                                Map.of(PEER, ClusterVersion.LATEST.level()),
                                nowMillis)
                        .with(findings));
    }

    /** Returns the current tables, for invariant checks. */
    public TablesView tables() {
        return tables;
    }

    @Override
    public void close() {}
}
