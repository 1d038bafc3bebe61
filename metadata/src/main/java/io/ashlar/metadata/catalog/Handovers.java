package io.ashlar.metadata.catalog;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.LeaseAvoidance;
import io.ashlar.metadata.catalog.rules.LeaseRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.CoordinatorChoice;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks requests to hand a volume over to another server. The leader passes each request to the
 * lease holder in the answer to its next heartbeat. A server that is draining or in maintenance
 * mode is told to hand over all its volumes, and an impaired one those that others can serve.
 *
 * <p>Requests are kept only in the leader's memory, so they are lost if the leader changes. The
 * requester therefore repeats its request until the lease holder has released the lease. The tables
 * do not change before then. Not thread-safe. Times are nanoseconds of a monotonic clock.
 */
public final class Handovers {

    private static final long REQUEST_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * The most handovers that a draining server is given in one heartbeat answer. There is a limit
     * because each handover causes a short takeover.
     */
    private static final int MAX_PER_HEARTBEAT = 16;

    private record Request(Answer.Handover handover, long at) {}

    private final Map<VolumeId, Request> wanted = new HashMap<>();

    /**
     * Validates a request and chooses the target server. If the volume is already on the target,
     * the answer has that server as both source and target, so that a repeated request succeeds.
     */
    static Answer plan(TablesView tables, LeaderView leader, Query.WantHandover query) {

        VolumeRow volume = Views.named(tables, query.volume());
        if (LeaseRule.basis(tables, volume.lease()).isPresent()) {
            throw Refusal.conflict(
                    "volume '%s' has no coordinator, so no handover is needed: the next server that a client attaches to becomes the coordinator"
                            .formatted(volume.name()));
        }
        ServerId from = volume.lease().holder().orElseThrow().server();
        ServerId to =
                query.to()
                        .or(() -> target(tables, leader, volume, from))
                        .orElseThrow(() ->
                                Refusal.unavailable(
                                        "no other server can take volume '%s': it must be alive, reachable, not draining and not in maintenance mode, and have the volume's master key if there is one"
                                                .formatted(volume.name())));
        ServerRow row = Views.server(tables, to);
        if (!row.alive()) {
            throw Refusal.unavailable("server '%s' is not alive; choose another".formatted(to));
        }
        if (row.inMaintenance() && !to.equals(from)) {
            throw Refusal.conflict(
                    "server '%s' is in maintenance mode; choose another".formatted(to));
        }
        if (!to.equals(from) && LeaseAvoidance.forbids(tables, leader, volume, to)) {
            throw Refusal.conflict(
                    "server '%s' is impaired or cut off, as 'ashlar explain' shows; choose another"
                            .formatted(to));
        }
        KeyHolders.check(leader.reports(), volume, to);
        return new Answer.Handover(volume.id(), volume.lease().epoch(), from, to);
    }

    /** Chooses among the other servers that can take the volume. */
    private static Optional<ServerId> target(
            TablesView tables, LeaderView leader, VolumeRow volume, ServerId from) {
        Set<ServerId> mirrors =
                Views.extents(tables, volume)
                        .flatMap(extent -> extent.inSync().stream())
                        .map(mirror -> Views.serverOf(tables, mirror))
                        .collect(Collectors.toSet());
        List<ServerRow> able =
                candidates(tables, leader, from)
                        .filter(row -> KeyHolders.canServe(leader.reports(), volume, row.id()))
                        .toList();
        return new CoordinatorChoice(volume.id(), Optional.empty(), mirrors)
                .best(LeaseAvoidance.preferred(tables, leader, volume, able));
    }

    /** A lease holder can hand a volume over only to a server that it reaches. */
    private static Stream<ServerRow> candidates(
            TablesView tables, LeaderView leader, ServerId from) {
        List<ServerId> unreached =
                leader.report(from).unreached().stream()
                        .filter(other ->
                                LeaseRule.current(
                                        tables, new Holder(other.server(), other.nonce())))
                        .map(ServerReport.Unreached::server)
                        .toList();
        return tables.servers().rows().stream()
                .filter(ServerRow::inService)
                .filter(row -> !row.id().equals(from) && !leader.cutOff().contains(row.id()))
                .filter(row -> !unreached.contains(row.id()));
    }

    /** Records a request for delivery to the lease holder. */
    public void want(Answer.Handover handover, long now) {
        if (!handover.from().equals(handover.to())) {
            wanted.put(handover.volume(), new Request(handover, now));
        }
    }

    /**
     * Returns the handovers that a server must perform, and drops completed or expired requests.
     *
     * @param leader the leader's observations, which keep unreachable servers from being chosen as
     *     targets of a drain
     */
    public List<Answer.Handover> of(
            TablesView tables, LeaderView leader, ServerId holder, long now) {
        wanted.values()
                .removeIf(w ->
                        now - w.at() > REQUEST_TIMEOUT_NANOS || !current(tables, w.handover()));
        List<Answer.Handover> handovers =
                wanted.values().stream()
                        .map(Request::handover)
                        .filter(handover -> handover.from().equals(holder))
                        .collect(Collectors.toCollection(ArrayList::new));
        if (tables.servers().has(holder, row -> row.draining() || row.inMaintenance())) {
            leaving(tables, leader, holder, _ -> true).forEach(handovers::add);
        } else if (LeaseAvoidance.isAvoided(leader, holder)) {
            leaving(tables, leader, holder, LeaseAvoidance.forbidden(tables, leader, holder))
                    .forEach(handovers::add);
        }
        return handovers;
    }

    /**
     * Returns handovers for those volumes of a server that must move, and have no explicit request.
     * It skips the leases of the server's earlier processes and the volumes without a target, which
     * would otherwise use up the limit in every heartbeat.
     */
    private Stream<Answer.Handover> leaving(
            TablesView tables, LeaderView leader, ServerId holder, Predicate<VolumeRow> moves) {
        if (candidates(tables, leader, holder).findAny().isEmpty()) {
            return Stream.empty();
        }
        return LeaseRule.heldBy(tables, holder)
                .filter(v -> !wanted.containsKey(v.id()) && moves.test(v))
                .flatMap(v ->
                        target(tables, leader, v, holder)
                                .map(to ->
                                        new Answer.Handover(v.id(), v.lease().epoch(), holder, to))
                                .stream())
                .limit(MAX_PER_HEARTBEAT);
    }

    private static boolean current(TablesView tables, Answer.Handover handover) {
        Optional<Lease> lease = tables.volumes().get(handover.volume()).map(VolumeRow::lease);
        return lease.filter(l -> l.epoch() == handover.epoch())
                .flatMap(Lease::holder)
                .map(Holder::server)
                .filter(handover.from()::equals)
                .isPresent();
    }
}
