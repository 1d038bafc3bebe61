package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.lease.MisplacedLease;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Hands leases over to the servers through which their clients are attached. A periodic task. */
public final class LeaseFollower {

    public static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The interval while no target is suitable, because each check queries the metadata group. */
    private static final Duration REFUSED_INTERVAL = Duration.ofSeconds(10);

    /** Limits the takeovers that run at once, which would lengthen each other's pause. */
    private static final int MAX_PER_RUN = 16;

    private final Duration delay;
    private final MetadataClient client;
    private final List<Shard> shards;
    private final Placements placements;
    private final AddressBook addresses;
    private boolean refused;

    /**
     * Creates a task that moves a lease when its clients have used one other server for {@code
     * delay}.
     */
    public LeaseFollower(
            Duration delay,
            MetadataClient client,
            List<Shard> shards,
            Placements placements,
            AddressBook addresses) {
        this.delay = delay;
        this.client = client;
        this.shards = shards;
        this.placements = placements;
        this.addresses = addresses;
    }

    public void run() {
        List<MisplacedLease> misplaced = misplaced();
        refused = false;
        if (!misplaced.isEmpty()
                && client.ask(new Query.ListServers(true)) instanceof Answer.Servers cluster) {
            // In random order, so that leases whose targets have no link do not block the others.
            Collections.shuffle(misplaced);
            List<MisplacedLease> moving =
                    misplaced.stream()
                            .filter(lease -> lease.canMove(cluster))
                            .limit(MAX_PER_RUN)
                            .toList();
            refused = moving.isEmpty();
            for (MisplacedLease lease : moving) {
                Shard shard = placements.of(lease.volume().id());
                shard.execute(() -> shard.followClients(lease));
            }
        }
    }

    /** Returns the time until the next run. */
    public Duration pause() {
        return refused ? REFUSED_INTERVAL : INTERVAL;
    }

    private List<MisplacedLease> misplaced() {
        Set<ServerId> inService =
                addresses.known().stream()
                        .filter(ServerRow::inService)
                        .map(ServerRow::id)
                        .collect(Collectors.toSet());
        List<MisplacedLease> misplaced = new ArrayList<>();
        for (Shard shard : shards) {
            misplaced.addAll(
                    shard.call(() -> shard.leases().misplaced(delay, inService::contains)));
        }
        return misplaced;
    }
}
