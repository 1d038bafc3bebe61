package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Avoided;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Records, for one event loop, when data last arrived from each linked server, and when the loop
 * itself was paused (protocol.md, "Failure detection"). All coordinators on the loop share one
 * instance. Times are nanoseconds of a monotonic clock. These records decide only how soon an
 * unresponsive or slow mirror is removed from the in-sync set, and which mirror serves a read;
 * correctness does not depend on them.
 */
public final class Liveness {

    /** Any delay of the loop beyond this counts as a pause. */
    private static final long TOLERATED_DELAY = Duration.ofMillis(200).toNanos();

    /**
     * The number of pauses to remember. Pauses are at least {@code TOLERATED_DELAY} apart, so this
     * many cover 12 s of running time.
     */
    private static final int MAX_PAUSES = 64;

    private enum State {
        CONNECTING,
        UP,
        FAILED
    }

    private static final class Link {
        private State state = State.CONNECTING;
        private long heardAt;
        private OptionalLong brokeAt = OptionalLong.empty();

        Link(long now) {
            heardAt = now;
        }
    }

    private record Pause(long from, long to) {}

    private final Map<ServerId, Link> links = new HashMap<>();

    /** Newest first. */
    private final ArrayDeque<Pause> pauses = new ArrayDeque<>();

    private Set<DeviceId> slowDevices = Set.of();
    private Set<ServerId> inMaintenance = Set.of();
    private Avoided avoided = Avoided.NONE;
    private Set<ServerId> alive = Set.of();
    private boolean ticking;
    private long dueAt;

    /** Records that the loop is running, and is due to call this again at {@code next}. */
    public void running(long now, long next) {
        if (paused(now)) {
            pauses.addFirst(new Pause(dueAt + TOLERATED_DELAY, now));
            if (pauses.size() > MAX_PAUSES) {
                pauses.removeLast();
            }
        }
        ticking = true;
        dueAt = next;
    }

    private boolean paused(long now) {
        return ticking && now - dueAt > TOLERATED_DELAY;
    }

    /**
     * Records a connection attempt in progress, including one that the remote kernel has accepted.
     * A server's silence counts from the first call.
     */
    public void connecting(ServerId server, long now) {
        Link link = link(server, now);
        if (link.state == State.UP) {
            link.brokeAt = OptionalLong.of(now);
        }
        link.state = State.CONNECTING;
    }

    /** Records a failed connection attempt, for example because no process listens. */
    public void connectFailed(ServerId server, long now) {
        link(server, now).state = State.FAILED;
    }

    /** Records that a handshake, a reply or a {@code PONG} arrived over an established link. */
    public void heard(ServerId server, long now) {
        Link link = link(server, now);
        link.state = State.UP;
        link.heardAt = now;
    }

    /** Records an answered probe: the server's process runs, whatever the state of its link. */
    public void probed(ServerId server, long now) {
        link(server, now).heardAt = now;
    }

    /**
     * Discards the record of a server, so that its silence counts from the next connection attempt.
     */
    public void forget(ServerId server) {
        links.remove(server);
    }

    private Link link(ServerId server, long now) {
        Link link = links.get(server);
        if (link == null) {
            link = new Link(now);
            links.put(server, link);
        }
        return link;
    }

    /** Sets the devices that the metadata group has marked as slow. */
    public void slowDevices(Set<DeviceId> ids) {
        slowDevices = ids;
    }

    /** Sets the servers that are in maintenance mode. */
    public void maintenance(Set<ServerId> servers) {
        inMaintenance = servers;
    }

    boolean isInMaintenance(ServerId server) {
        return !inMaintenance.isEmpty() && inMaintenance.contains(server);
    }

    /** Whether the metadata group has marked a device as slow. */
    public boolean slow(DeviceId device) {
        return !slowDevices.isEmpty() && slowDevices.contains(device);
    }

    /**
     * Records the metadata leader's judgment of the cluster.
     *
     * @param alive the servers that have a session; none if the leader does not say what to avoid
     */
    public void judged(Avoided avoided, Set<ServerId> alive) {
        this.avoided = avoided;
        this.alive = alive;
    }

    /** Whether the metadata leader has found a server to be impaired. */
    public boolean impaired(ServerId server) {
        return !avoided.servers().isEmpty() && avoided.servers().contains(server);
    }

    /** Whether other files have filled the file system of a device. */
    boolean hasFullFileSystem(DeviceId device) {
        return !avoided.fullDevices().isEmpty() && avoided.fullDevices().contains(device);
    }

    /** Whether the metadata leader hears from a server, and would report its faults. */
    boolean isJudged(ServerId server) {
        return alive.contains(server);
    }

    /** Whether the link to a server is down, or has broken within {@code time}. */
    boolean brokeWithin(ServerId server, long time, long now) {
        Link link = links.get(server);
        return link != null
                && (link.state != State.UP
                        || (link.brokeAt.isPresent() && now - link.brokeAt.getAsLong() < time));
    }

    /** Whether a connection attempt is in progress. */
    boolean isConnecting(ServerId server) {
        Link link = links.get(server);
        return link != null && link.state == State.CONNECTING;
    }

    /** Whether nothing has come from the server while the loop ran for more than {@code time}. */
    boolean silent(ServerId server, long time, long now) {
        Link link = links.get(server);
        return link == null || link.heardAt - ago(time, now) < 0;
    }

    /**
     * Returns the instant that lies {@code time} before {@code now}, not counting pauses of the
     * loop.
     */
    long ago(long time, long now) {
        long then = (paused(now) ? dueAt + TOLERATED_DELAY : now) - time;
        for (Pause pause : pauses) {
            if (pause.to() - then <= 0) {
                break;
            }
            then -= pause.to() - pause.from();
        }
        return then;
    }
}
