package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.forward.PathRegistry;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.PathStatus;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.volume.AttachedVolume;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Planted bugs in the claims of multipath hosts. */
final class ClaimBugs {

    private ClaimBugs() {}

    /** A claim number that the lease holder never grants. */
    private static final long FORGED = Long.MAX_VALUE;

    /** Alters the statuses that a route's path sees. Changes under a forged claim are unchecked. */
    private static Route altered(Route route, UnaryOperator<PathStatus> alter) {
        PathRegistry real = route.paths();
        PathRegistry paths =
                new PathRegistry() {
                    @Override
                    public Entry entry(Listener path) {
                        return real.entry(new Altering(path, alter));
                    }

                    @Override
                    public AttachedVolume under(long claim) {
                        return claim == FORGED ? route.volume() : real.under(claim);
                    }
                };
        return new Route(
                route.volume(),
                route.server(),
                route.epoch(),
                route.losses(),
                route.untold(),
                route.admission(),
                paths);
    }

    private record Altering(PathRegistry.Listener path, UnaryOperator<PathStatus> alter)
            implements PathRegistry.Listener {

        @Override
        public void changed(PathStatus status) {
            path.changed(alter.apply(status));
        }

        @Override
        public void refused() {
            path.refused();
        }
    }

    private static PathStatus forged(PathStatus status) {
        return new PathStatus(FORGED, status.optimized(), status.losses());
    }

    /** Every path writes at any time, as if there were no fence. */
    static final class NoClaim implements BugInjector {
        @Override
        public Route route(ClientConnection to, Route found) {
            return altered(found, ClaimBugs::forged);
        }

        @Override
        public boolean challenges(PathConnection path) {
            return false;
        }
    }

    /** A path uses its claim as soon as it is granted. */
    static final class NoChallenge implements BugInjector {
        @Override
        public boolean challenges(PathConnection path) {
            return false;
        }
    }

    /** A path that had the claim when an epoch ended keeps using it in the next one. */
    static final class OutlivesEpoch implements BugInjector {

        /** The epoch in which each path has the claim. */
        private final Map<ClientConnection, Long> claimedIn = new HashMap<>();

        private final Set<ClientConnection> keeping = new HashSet<>();

        @Override
        public Route route(ClientConnection to, Route found) {
            Long before = claimedIn.remove(to);
            if (before != null && before < found.epoch()) {
                keeping.add(to);
                return altered(found, ClaimBugs::forged);
            }
            keeping.remove(to);
            return altered(found, status -> noted(to, found.epoch(), status));
        }

        private PathStatus noted(ClientConnection path, long epoch, PathStatus status) {
            if (status.claim() == 0) {
                claimedIn.remove(path);
            } else {
                claimedIn.put(path, epoch);
            }
            return status;
        }

        @Override
        public boolean challenges(PathConnection path) {
            return !keeping.contains(path);
        }
    }

    /** The lease holder executes a forwarded change without looking at its claim. */
    static final class NumberIgnored implements BugInjector {
        @Override
        public void forwarded(FrontEnd at, ForwardLink link, ToHolder message) {
            ForwardRequest request =
                    message.request() instanceof ForwardRequest.Claimed claimed
                            ? claimed.request()
                            : message.request();
            at.hostedSessions()
                    .received(
                            link,
                            new ToHolder(
                                    message.volume(), message.epoch(), message.session(), request));
        }
    }
}
