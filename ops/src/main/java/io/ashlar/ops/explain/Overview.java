package io.ashlar.ops.explain;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.raft.PeerState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The state of a whole cluster and its diagnosis, for {@code ashlar explain} and the console.
 *
 * @param cluster the state of servers and devices
 * @param troubles the explanations, the most urgent first
 * @param unexplained the number of degraded volumes that were not examined
 */
public record Overview(
        ClusterTables cluster,
        Answer.Status status,
        Answer.Servers servers,
        Answer.Volumes volumes,
        List<Explanation> troubles,
        long unexplained) {

    /** The number of recent events that are searched for start times. */
    private static final int RECENT_EVENTS = 1000;

    /** The maximum number of volumes examined. Each costs a query, and a few show the causes. */
    public static final int MAX_EXAMINED = 20;

    /**
     * Queries the metadata group and diagnoses the cluster, with a bounded number of queries.
     *
     * @param peers supplies the states of the metadata peers, or an empty list; called last
     * @throws StorageException if a query fails
     */
    public static Overview ask(MetadataClient metadata, Supplier<List<PeerState>> peers) {
        Answer.Status status = ask(metadata, new Query.ShowStatus(), Answer.Status.class);
        Answer.Servers servers = ask(metadata, new Query.ListServers(true), Answer.Servers.class);
        Answer.Volumes volumes =
                new VolumePages(query -> ask(metadata, query, Answer.Volumes.class))
                        .withRetained()
                        .all(true);
        return of(metadata, peers, status, servers, volumes, 0);
    }

    /**
     * Queries what the diagnosis of a single volume or server needs.
     *
     * @throws StorageException if a query fails
     */
    public static ClusterTables cluster(MetadataClient metadata) {
        Answer.Servers servers = ask(metadata, new Query.ListServers(true), Answer.Servers.class);
        Answer.Status status = ask(metadata, new Query.ShowStatus(), Answer.Status.class);
        return ClusterTables.of(servers, status.settings())
                .with(status.problems())
                .with(history(metadata));
    }

    /**
     * Diagnoses the cluster from answers that the caller already has.
     *
     * @param volumes at least the most degraded volumes and those whose writes wait, by name
     * @param omitted the number of degraded volumes that are not in {@code volumes}
     * @throws StorageException if a query fails
     */
    public static Overview of(
            MetadataClient metadata,
            Supplier<List<PeerState>> peers,
            Answer.Status status,
            Answer.Servers servers,
            Answer.Volumes volumes,
            long omitted) {
        List<VolumeId> degraded =
                Stream.of(
                                unavailable(volumes),
                                waiting(status, volumes).map(VolumeRow::id),
                                degradedWithoutName(status),
                                degraded(volumes).stream().map(VolumeRow::id))
                        .flatMap(ids -> ids)
                        .distinct()
                        .toList();
        List<VolumeView> views = new ArrayList<>();
        for (VolumeId id : degraded.subList(0, Math.min(MAX_EXAMINED, degraded.size()))) {
            // Skip a volume that was deleted in the meantime.
            if (metadata.ask(new Query.ReadVolume(id)) instanceof Answer.Volume(var view)) {
                views.add(view);
            }
        }
        History history = history(metadata);
        Map<VolumeId, VolumeCondition> conditions = Conditions.ofViews(metadata, views);
        Optional<Answer.Balance> balancer = BalanceSummary.ask(metadata);
        Optional<Explanation> group = GroupDiagnosis.of(status.peers(), peers.get());
        ClusterTables cluster =
                ClusterTables.of(servers, status.settings()).with(status.problems()).with(history);
        // The peers' own answers say more than the leader knows of them.
        List<Problem> problems =
                status.problems().stream()
                        .filter(problem -> group.isEmpty() || !problem.is(ProblemKind.PEER_DOWN))
                        .toList();
        List<Explanation> troubles =
                new ArrayList<>(ClusterDiagnosis.of(cluster.with(problems), views, conditions));
        balancer.flatMap(balance -> BalanceDiagnosis.of(balance, cluster)).ifPresent(troubles::add);
        group.ifPresent(troubles::add);
        unreported(servers).ifPresent(troubles::add);
        troubles.sort(Comparator.comparing(Explanation::urgency));
        return new Overview(
                cluster,
                status,
                servers,
                withoutDeleted(volumes),
                List.copyOf(troubles),
                omitted + Math.max(0, degraded.size() - MAX_EXAMINED));
    }

    /** Without a server's report, a full device or a power loss there would go unnoticed. */
    private static Optional<Explanation> unreported(Answer.Servers servers) {
        List<ServerId> silent = Conditions.unreported(servers);
        if (silent.isEmpty()) {
            return Optional.empty();
        }
        Finding finding =
                new Finding(
                        Urgency.UNKNOWN,
                        "the state of " + Count.list(silent) + " is not known yet",
                        "the metadata leader has no report: the server has just started, or the leader is new",
                        "A server reports with each heartbeat. One that sends none is soon shown as down.",
                        "");
        return Optional.of(Explanation.of("cluster", List.of(finding)));
    }

    private static Stream<VolumeId> unavailable(Answer.Volumes volumes) {
        return IntStream.range(0, volumes.health().size())
                .filter(i -> volumes.health().get(i).reachable() == 0)
                .mapToObj(i -> volumes.volumes().get(i).id())
                .limit(MAX_EXAMINED / 2);
    }

    /** Returns the first degraded volumes that are kept only for clones, and so are in no list. */
    private static Stream<VolumeId> degradedWithoutName(Answer.Status status) {
        return status.problems().stream()
                .filter(problem -> problem.is(ProblemKind.DEGRADED))
                .flatMap(problem -> VolumeReference.parse(problem.subject()).stream())
                .map(VolumeReference::id);
    }

    /** Leaves out the deleted volumes, which are diagnosed because their snapshots were kept. */
    private static Answer.Volumes withoutDeleted(Answer.Volumes all) {
        List<VolumeRow> volumes = new ArrayList<>();
        List<VolumeHealth> health = new ArrayList<>();
        for (int i = 0; i < all.volumes().size(); i++) {
            if (all.volumes().get(i).live()) {
                volumes.add(all.volumes().get(i));
                all.healthOf(i).ifPresent(health::add);
            }
        }
        return new Answer.Volumes(volumes, health, all.next());
    }

    /** Returns the volumes whose writes wait. They need not be degraded, nor the most degraded. */
    private static Stream<VolumeRow> waiting(Answer.Status status, Answer.Volumes volumes) {
        Set<String> names = waiting(status);
        return volumes.volumes().stream().filter(volume -> names.contains(volume.name()));
    }

    /** Returns the names of the first volumes whose writes wait for more in-sync mirrors. */
    public static Set<String> waiting(Answer.Status status) {
        return status.problems().stream()
                .filter(problem -> problem.is(ProblemKind.WRITES_WAIT))
                .map(Problem::subject)
                .collect(Collectors.toSet());
    }

    /** Reads the recent events; empty if the group runs a version that records none. */
    public static History history(MetadataClient metadata) {
        return metadata.ask(new Query.ReadNews(-RECENT_EVENTS, RECENT_EVENTS))
                        instanceof Answer.News news
                ? new History(news.rows())
                : History.NONE;
    }

    /**
     * Returns the degraded volumes, those with the fewest reachable mirrors first. If the metadata
     * group reports no health, it returns all volumes.
     */
    private static List<VolumeRow> degraded(Answer.Volumes volumes) {
        if (volumes.health().isEmpty()) {
            return volumes.volumes();
        }
        record Degraded(VolumeRow volume, int reachable) {}
        List<Degraded> degraded = new ArrayList<>();
        for (int i = 0; i < volumes.volumes().size(); i++) {
            VolumeRow volume = volumes.volumes().get(i);
            VolumeHealth health = volumes.health().get(i);
            if (health.reachable() < volume.policy().mirrors()) {
                degraded.add(new Degraded(volume, health.reachable()));
            }
        }
        return degraded.stream()
                .sorted(Comparator.comparingInt(Degraded::reachable))
                .map(Degraded::volume)
                .toList();
    }

    private static <A extends Answer> A ask(
            MetadataClient metadata, Query query, Class<A> expected) {
        return metadata.ask(query, expected);
    }
}
