package io.ashlar.dataplane.simulation;

import java.util.List;
import java.util.Optional;

/**
 * Restarts a server at a critical moment that random faults seldom hit. The victim is either in the
 * middle of a resync (H10), or reachable by a replaced coordinator while the successor waits for
 * read leases to expire (H4) or already serves (P2).
 */
final class TargetedRestart {

    private static final long LOOK_EVERY = Nanos.millis(3);

    private final World world;
    private final Nemesis nemesis;
    private final SeededRandom rng;
    private boolean served;
    private long until;

    TargetedRestart(World world, Nemesis nemesis, SeededRandom rng) {
        this.world = world;
        this.nemesis = nemesis;
        this.rng = rng;
    }

    /** Watches for such a moment for this long. */
    void lie(long time) {
        served = rng.oneIn(2);
        boolean lies = world.eventQueue().now() < until;
        until = Math.max(until, world.eventQueue().now() + time);
        if (!lies) {
            look();
        }
    }

    private void look() {
        Optional<Server> victim = resyncing().or(this::claimedTwice);
        if (victim.isPresent()) {
            world.trace().add("nemesis", "restarts " + victim.get() + " by a targeted restart");
            until = 0;
            nemesis.bounce(victim.get());
        } else if (world.eventQueue().now() < until) {
            nemesis.later(LOOK_EVERY, this::look);
        }
    }

    private Optional<Server> resyncing() {
        return world.servers().stream()
                .filter(s -> s.device().mirrors().stream().anyMatch(m -> !m.stale().isEmpty()))
                .filter(s -> s.process().isPresent())
                .findFirst();
    }

    private Optional<Server> claimedTwice() {
        List<CoordinatorEpoch> coordinatorEpochs = world.coordinatorEpochs();
        for (CoordinatorEpoch old : coordinatorEpochs) {
            if (!world.current(old) && coordinatorEpochs.stream().anyMatch(t -> succeeds(t, old))) {
                for (Server server : world.servers()) {
                    if (holdsMember(server, old.volume())
                            && !server.equals(old.server())
                            && world.network().reaches(old.process(), server)) {
                        return Optional.of(server);
                    }
                }
            }
        }
        return Optional.empty();
    }

    private boolean succeeds(CoordinatorEpoch next, CoordinatorEpoch old) {
        return next.volume().equals(old.volume())
                && next.epoch() > old.epoch()
                && next.serves() == served;
    }

    private boolean holdsMember(Server server, Volume volume) {
        return volume.extents().stream()
                .flatMap(extent -> world.trustedMembers(extent).stream())
                .anyMatch(mirror -> world.location(mirror.id()).server().equals(server.id()));
    }
}
