package io.ashlar.metadata.catalog.health;

import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.KeptPoint;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the replication groups and remotes that would not protect their volumes now. */
public final class ReplicationProblems {

    private ReplicationProblems() {}

    public static List<Problem> find(Health health) {
        TablesView tables = health.tables;
        long nowMillis = health.leader.clockMillis();
        List<ReplicationRow> groups = tables.table(Schema.REPLICATIONS).rows();
        List<Problem> problems = new ArrayList<>();
        groups.stream()
                .filter(ReplicationRow::isSplit)
                .limit(ProblemKind.MAX_LISTED)
                .map(ReplicationProblems::split)
                .forEach(problems::add);
        groups.stream()
                .filter(row -> !row.isSplit() && row.isLate(nowMillis))
                .sorted(Comparator.comparingLong(row -> -row.lagMillis(nowMillis)))
                .limit(ProblemKind.MAX_LISTED)
                .forEach(row -> problems.add(late(tables, row, nowMillis)));
        groups.stream()
                .filter(row -> row.lacksPrimary() && !row.isSplit())
                .limit(ProblemKind.MAX_LISTED)
                .forEach(row -> problems.add(withoutPrimary(row)));
        ReplicationHealth data = new ReplicationHealth(health);
        groups.stream()
                .filter(row -> !row.state().role().offers() && !data.lost(row).isEmpty())
                .limit(ProblemKind.MAX_LISTED)
                .forEach(row -> problems.add(damaged(row)));
        keptPoints(tables).forEach(problems::add);
        Set<String> missing =
                groups.stream()
                        .map(ReplicationRow::remote)
                        .collect(Collectors.toCollection(TreeSet::new));
        for (RemoteRow remote : tables.table(Schema.REMOTES).rows()) {
            missing.remove(remote.name());
            String failure = withoutRunner(tables).orElse(remote.failure());
            if (!failure.isEmpty()) {
                problems.add(
                        ProblemKind.REMOTE.of(
                                remote.name(),
                                "replication from remote '%s' fails: %s"
                                        .formatted(remote.name(), failure)));
            }
        }
        missing.forEach(name ->
                problems.add(
                        ProblemKind.REMOTE.of(
                                name,
                                "this cluster cannot pull from remote '%s', which a failback needs: see 'ashlar remote add --help'"
                                        .formatted(name))));
        return problems;
    }

    private static Optional<String> withoutRunner(TablesView tables) {
        return Optional.of("no runner is alive; start 'ashlar runner'")
                .filter(_ -> tables.runners().rows().isEmpty());
    }

    private static Problem withoutPrimary(ReplicationRow row) {
        return ProblemKind.NO_PRIMARY.of(
                row.name(),
                "replication group '%s' has no primary, so both clusters refuse its clients: run 'ashlar replication promote %s' on the one that is to serve them"
                        .formatted(row.name(), row.name()));
    }

    private static Problem damaged(ReplicationRow row) {
        return ProblemKind.REPLICA_DAMAGED.of(
                row.name(),
                "the replica of group '%s' has blocks that no reachable mirror can read: %s"
                        .formatted(
                                row.name(),
                                row.state().reverts()
                                        ? "if they stop its promotion, clone its newest point with 'ashlar replication test %s'"
                                                .formatted(row.name())
                                        : "the next transfer fetches them again; if this lasts, run 'ashlar status' at remote '%s'"
                                                .formatted(row.remote())));
    }

    private static Stream<Problem> keptPoints(TablesView tables) {
        Map<String, Problem> points = new LinkedHashMap<>();
        for (HoldRow hold : tables.table(Schema.HOLDS).rows()) {
            if (points.size() < ProblemKind.MAX_LISTED && KeptPoint.isReasonFor(hold)) {
                tables.snapshots()
                        .get(hold.snapshot())
                        .map(row -> Views.name(tables, row.volume()) + "@" + row.name())
                        .ifPresent(name ->
                                points.computeIfAbsent(
                                        KeptPoint.keyOf(hold.id(), name), _ -> kept(hold, name)));
            }
        }
        return points.values().stream();
    }

    private static Problem kept(HoldRow hold, String name) {
        return ProblemKind.POINT_KEPT.of(
                name,
                "%s is kept by %s: copy what you need from it, and then give it up with 'ashlar hold release %s --force'"
                        .formatted(name, hold.owner(), hold.id()));
    }

    private static Problem split(ReplicationRow row) {
        return ProblemKind.SPLIT_BRAIN.of(
                row.name(),
                Advice.of(
                        "replication group '%s' has a split brain, because this cluster and remote '%s' have both been its primary: on the side that gives way, run %s",
                        row.name(), row.remote(), Action.REJOIN.on(row.name())));
    }

    private static Problem late(TablesView tables, ReplicationRow row, long nowMillis) {
        return ProblemKind.REPLICATION_LAG
                .of(
                        row.name(),
                        "the replica of group '%s' %s %s s, with a period of %s: %s"
                                .formatted(
                                        row.name(),
                                        row.status().syncedMillis() == 0
                                                ? "has no point after"
                                                : "is behind by",
                                        row.lagMillis(nowMillis) / 1000,
                                        row.settings().every(),
                                        causeOfLag(tables, row)))
                .since(row.lateAfterMillis(), nowMillis);
    }

    private static String causeOfLag(TablesView tables, ReplicationRow row) {
        if (row.state().role().offers()) {
            return "run 'ashlar status' at remote '" + row.remote() + "'";
        }
        String failure = withoutRunner(tables).orElse(row.status().failure());
        return failure.isEmpty()
                ? "a transfer is in progress; see 'ashlar replication show " + row.name() + "'"
                : failure;
    }
}
