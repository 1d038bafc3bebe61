package io.ashlar.dataplane.forward;

import io.ashlar.dataplane.message.PathStatus;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.HostIdentity;
import io.ashlar.dataplane.volume.HostLosses;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The lease holder's record of a volume's multipath hosts, for one epoch. At most one path of each
 * host has a valid claim, and claim numbers are not reused (protocol.md, "Multipath hosts"). A host
 * is forgotten with its last path. Runs on the volume's loop.
 */
public final class ClaimTable {

    /** The most paths of one volume, over all hosts. */
    public static final int MAX_PATHS = 4096;

    /** How long a claim is safe from other paths, so that its path can use it. */
    static final Duration MINIMUM_TERM = Duration.ofMillis(100);

    private final EventLoop loop;
    private final Consumer<Runnable> settle;
    private final int maxPaths;

    /** The hosts, by {@link HostIdentity#key}. */
    private final Map<UUID, Host> hosts = new HashMap<>();

    private final Set<Long> valid = new HashSet<>();
    private int pathCount;
    private long lastClaim;

    /**
     * Creates an empty table.
     *
     * @param settle runs a task once no earlier request can take effect after a later one
     */
    public ClaimTable(EventLoop loop, Consumer<Runnable> settle, int maxPaths) {
        this.loop = loop;
        this.settle = settle;
        this.maxPaths = maxPaths;
    }

    /**
     * Returns the registry for an attachment to the coordinator.
     *
     * @param local whether the attachment's clients are connected to the lease holder itself
     */
    public PathRegistry registry(AttachedVolume volume, boolean local) {
        return new PathRegistry() {
            @Override
            public Entry entry(Listener listener) {
                return new Path(listener, local);
            }

            @Override
            public AttachedVolume under(long claim) {
                Long boxed = claim;
                return new ClaimedVolume(volume, () -> valid.contains(boxed));
            }
        };
    }

    /** Returns the number of hosts that have a path. */
    int hosts() {
        return hosts.size();
    }

    private final class Host {

        private final UUID key;

        /** In the order of their registration. */
        private final List<Path> paths = new ArrayList<>();

        /** The paths that have requested the claim, in order. */
        private final SequencedSet<Path> waiting = new LinkedHashSet<>();

        /** The path that has the claim, or gets it once the volume has settled. */
        private @Nullable Path owner;

        /** The number of the owner's claim; 0 if there is no owner. */
        private long claim;

        /** Whether the owner has had the claim for less than the minimum term. */
        private boolean reserved;

        private HostLosses losses = HostLosses.NONE;

        Host(UUID key) {
            this.key = key;
        }

        void add(Path path, boolean claimIfFree) {
            paths.add(path);
            path.host = this;
            if (claimIfFree && owner == null) {
                grant(reserveFor(path));
            }
            serveNext();
        }

        void remove(Path path) {
            paths.remove(path);
            waiting.remove(path);
            if (path.equals(owner)) {
                release();
            }
            if (paths.isEmpty()) {
                hosts.remove(key);
            }
            serveNext();
        }

        private void release() {
            valid.remove(claim);
            owner = null;
            claim = 0;
            reserved = false;
        }

        private long reserveFor(Path path) {
            release();
            owner = path;
            claim = ++lastClaim;
            reserved = true;
            return claim;
        }

        /** 1. The old claim becomes void. 2. The volume settles. 3. The new claim is valid. */
        void serveNext() {
            if (!reserved && !waiting.isEmpty()) {
                long next = reserveFor(waiting.removeFirst());
                settle.accept(() -> grant(next));
            }
            publish();
        }

        private void grant(long number) {
            if (claim == number) {
                valid.add(number);
                Future<?> _ =
                        loop.schedule(
                                () -> termEnded(number),
                                MINIMUM_TERM.toNanos(),
                                TimeUnit.NANOSECONDS);
                publish();
            }
        }

        private void termEnded(long number) {
            if (claim == number) {
                reserved = false;
                serveNext();
            }
        }

        /**
         * Returns the path that the host should use: one on the lease holder if there is any, and
         * otherwise the owner. Among several on the lease holder, the owner comes first and then
         * the newest, because an older one may be a connection that the host has replaced.
         */
        private @Nullable Path optimized() {
            if (owner == null || !owner.local) {
                for (Path path : paths.reversed()) {
                    if (path.local) {
                        return path;
                    }
                }
            }
            return owner;
        }

        /** A listener may change the table, so each status is computed just before it is sent. */
        void publish() {
            for (Path path : List.copyOf(paths)) {
                long granted = path.equals(owner) && valid.contains(claim) ? claim : 0;
                path.report(new PathStatus(granted, path.equals(optimized()), losses));
            }
        }
    }

    private final class Path implements PathRegistry.Entry {

        private final PathRegistry.Listener listener;
        private final boolean local;

        /** Present while the path is registered. */
        private @Nullable Host host;

        private @Nullable PathStatus reported;

        Path(PathRegistry.Listener listener, boolean local) {
            this.listener = listener;
            this.local = local;
        }

        @Override
        public void register(HostIdentity identity, boolean claimIfFree, HostLosses losses) {
            if (pathCount >= maxPaths) {
                listener.refused();
                return;
            }
            pathCount++;
            Host found = hosts.computeIfAbsent(identity.key(), Host::new);
            found.losses = found.losses.merge(losses);
            found.add(this, claimIfFree);
        }

        @Override
        public void claim() {
            if (host != null) {
                host.waiting.add(this);
                host.serveNext();
            }
        }

        @Override
        public void told(long loss) {
            if (host != null) {
                host.losses = host.losses.merge(new HostLosses(loss, loss));
                host.publish();
            }
        }

        @Override
        public void unregister() {
            Host was = host;
            if (was != null) {
                host = null;
                pathCount--;
                was.remove(this);
            }
        }

        void report(PathStatus status) {
            if (host != null && !status.equals(reported)) {
                reported = status;
                listener.changed(status);
            }
        }
    }
}
