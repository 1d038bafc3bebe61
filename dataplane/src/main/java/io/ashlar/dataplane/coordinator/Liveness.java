package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.ServerId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * What one event loop knows of the servers that it has links to, and of its own pauses
 * (protocol.md, "Failure detection"). Shared by the loop's coordinators. Time is passed in, as
 * nanoseconds of a monotonic clock. Only the choice of when to remove a mirror rests on it.
 */
public final class Liveness {

    /** A loop that is late by more than this counts as paused for the remainder. */
    private static final long TOLERATED_DELAY = Duration.ofMillis(200).toNanos();

    /** The loop runs for the tolerated delay between two pauses: these span 12 s of that. */
    private static final int MAX_PAUSES = 64;

    private enum State {
        CONNECTING,
        UP,
        FAILED
    }

    private static final class Link {
        private State state = State.CONNECTING;
        private long heardAt;

        Link(long now) {
            heardAt = now;
        }
    }

    private record Pause(long from, long to) {}

    private final Map<ServerId, Link> links = new HashMap<>();

    /** Newest first. */
    private final ArrayDeque<Pause> pauses = new ArrayDeque<>();

    private boolean ticking;
    private long dueAt;

    /** The loop runs now, and will say so again at {@code next} unless it is paused. */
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
     * A link is being made: for the first time, after a break, or to a server whose kernel has
     * accepted the connection. A server's silence counts from the first call.
     */
    public void connecting(ServerId server, long now) {
        link(server, now).state = State.CONNECTING;
    }

    /** An attempt to connect has failed, for example because no process listens. */
    public void connectFailed(ServerId server, long now) {
        link(server, now).state = State.FAILED;
    }

    /** Something has come over an established link: a greeting, a reply or a {@code PONG}. */
    public void heard(ServerId server, long now) {
        Link link = link(server, now);
        link.state = State.UP;
        link.heardAt = now;
    }

    /** The server has answered a probe: its process runs, whatever its link does. */
    public void probed(ServerId server, long now) {
        link(server, now).heardAt = now;
    }

    private Link link(ServerId server, long now) {
        Link link = links.get(server);
        if (link == null) {
            link = new Link(now);
            links.put(server, link);
        }
        return link;
    }

    /** Whether a link is being made, and the last attempt has not failed. */
    boolean isConnecting(ServerId server) {
        Link link = links.get(server);
        return link != null && link.state == State.CONNECTING;
    }

    /** Whether nothing has come from the server while the loop ran for more than {@code time}. */
    boolean silent(ServerId server, long time, long now) {
        Link link = links.get(server);
        return link == null || link.heardAt - ago(time, now) < 0;
    }

    /** The instant since which the loop has run for {@code time}, pauses not counted. */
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
