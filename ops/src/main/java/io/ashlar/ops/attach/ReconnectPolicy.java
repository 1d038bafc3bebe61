package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.time.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Decides when to replace a kernel NBD device's failed connections, and which server to try. It
 * does no I/O and is deterministic except for jitter. Times are nanoseconds of one monotonic clock.
 *
 * <p>The server whose connections failed is tried last: its process may have exited, and then any
 * other server can serve the volume at once. When all servers have been tried without success,
 * there is a pause before the next round. The first pauses are short, because a failover may be in
 * progress; later ones grow with backoff.
 *
 * <p>A new connection may show that the volume has grown. A resize waits for all requests in flight
 * and blocks new ones. The device is therefore resized only when all connections are alive and the
 * driver has had time to resend the requests of the dead ones.
 */
final class ReconnectPolicy {

    /** What to do next. */
    sealed interface Step {}

    /** Offer the driver a connection to this server. */
    record Offer(HostPort server) implements Step {}

    /** Resize the device to the size that the servers report. */
    record Resize() implements Step {}

    /** Wait for this long, or until a connection fails. */
    record Wait(Duration time) implements Step {}

    /** The poll interval while there is nothing to do. */
    static final Duration IDLE = Duration.ofSeconds(1);

    /** The pause after an unsuccessful round. */
    static final Duration ROUND_PAUSE = Duration.ofMillis(250);

    /**
     * The number of rounds with the short pause before backoff starts. Together they take longer
     * than a failover.
     */
    static final int QUICK_ROUNDS = 20;

    static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

    /**
     * Delay before a second offer: the driver reports a dead connection slightly before it accepts
     * a replacement.
     */
    static final Duration RECHECK_DELAY = Duration.ofSeconds(1);

    /**
     * A margin added to the request timeout, because the driver checks for timed-out requests only
     * once per second.
     */
    private static final Duration SLACK = Duration.ofSeconds(1);

    private final int links;
    private final Duration resendTime;
    private final List<HostPort> servers;
    private final Backoff backoff = new Backoff(ROUND_PAUSE.plus(ROUND_PAUSE), LONGEST_PAUSE);
    private int failedRounds;
    private int dead;
    private int failures;
    private boolean rechecking;
    private long notBefore;
    private boolean sizeUnsure;
    private long resizeNotBefore;

    /**
     * Starts with all connections alive.
     *
     * @param links the number of connections of the device
     * @param servers all servers, with the connected one first
     * @param requestLimit the timeout after which the driver resends a request on another
     *     connection
     */
    ReconnectPolicy(int links, List<HostPort> servers, Duration requestLimit, long now) {
        this.links = links;
        this.resendTime = requestLimit.plus(SLACK);
        this.servers = new ArrayList<>(servers);
        this.notBefore = now;
    }

    /** Records that {@code count} connections have failed, or may have. */
    void died(int count) {
        if (dead == 0) {
            Collections.rotate(servers, -1);
            failures = 0;
            failedRounds = 0;
            backoff.reset();
        }
        rechecking = false;
        sizeUnsure = true;
        dead = Math.min(links, dead + count);
    }

    Step next(long now) {
        if (dead == 0) {
            return sizeUnsure && resizeNotBefore - now <= 0 ? new Resize() : new Wait(IDLE);
        }
        return notBefore - now > 0
                ? new Wait(Duration.ofNanos(notBefore - now))
                : new Offer(servers.getFirst());
    }

    /** Records that the driver has accepted the offered connection. */
    void taken(long now) {
        dead--;
        failures = 0;
        if (dead == 0) {
            // Avoid a busy loop with servers that accept a connection and then close it.
            notBefore = now + ROUND_PAUSE.toNanos();
            allAlive(now);
        }
    }

    /**
     * Records that the driver has accepted the offered connection, and that {@code count}
     * connections have failed since the offer began. The new one may be among them.
     */
    void taken(long now, int count) {
        // Failures from the same cause count first, so that all replacements go to the same server.
        int earlier = Math.min(count, links - dead);
        if (earlier > 0) {
            died(earlier);
        }
        taken(now);
        if (count > earlier) {
            died(count - earlier);
        }
    }

    private void allAlive(long now) {
        resizeNotBefore = now + resendTime.toNanos();
    }

    /** Records that the device has been resized. */
    void resized() {
        sizeUnsure = false;
    }

    /** Records that the driver did not need the offered connection. */
    void notNeeded(long now) {
        if (rechecking) {
            dead = 0;
            allAlive(now);
        } else {
            rechecking = true;
            notBefore = now + RECHECK_DELAY.toNanos();
        }
    }

    /** Records that connecting to the chosen server failed. */
    void failed(long now) {
        Collections.rotate(servers, -1);
        failures++;
        if (failures % servers.size() == 0) {
            notBefore =
                    now + (++failedRounds <= QUICK_ROUNDS ? ROUND_PAUSE : backoff.next()).toNanos();
        }
    }

    /** Whether the last failure completed a round over all servers. */
    boolean roundFailed() {
        return failures > 0 && failures % servers.size() == 0;
    }

    /** Replaces the list of servers, in order of preference. An empty list is ignored. */
    void updateServers(List<HostPort> known) {
        if (!known.isEmpty()) {
            servers.clear();
            servers.addAll(known);
            failures = 0;
        }
    }
}
