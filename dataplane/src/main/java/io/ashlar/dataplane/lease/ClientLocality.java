package io.ashlar.dataplane.lease;

import io.ashlar.common.id.ServerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tracks through which servers a volume's clients are attached during one epoch, to find out when
 * the lease should follow them. Callers pass in the time, in nanoseconds of a monotonic clock.
 *
 * <p>A handover that moves a lease away from the server of all its clients is deliberate, and must
 * not be undone. That server is therefore <em>excluded</em> until the clients have left it.
 */
final class ClientLocality {

    /** How long after a handover new attachments count as those of the previous epoch's clients. */
    private static final long FAILOVER_NANOS = Duration.ofSeconds(5).toNanos();

    private final ServerId self;
    private final Map<ServerId, Integer> attachments = new HashMap<>();

    /** When the set of servers with clients last changed. */
    private long changedAt;

    /** When serving began after a handover; empty once a local client has attached. */
    private Optional<Long> handedOverAt = Optional.empty();

    private Optional<ServerId> excluded = Optional.empty();

    ClientLocality(ServerId self) {
        this.self = self;
    }

    /** Records that this server starts to serve a volume that another server handed over. */
    void handedOver(long now) {
        handedOverAt = Optional.of(now);
    }

    void attached(ServerId through, long now) {
        if (attachments.merge(through, 1, Integer::sum) == 1) {
            changed(now);
        }
    }

    void detached(ServerId through, long now) {
        if (attachments.computeIfPresent(through, (_, count) -> count == 1 ? null : count - 1)
                == null) {
            changed(now);
        }
    }

    private void changed(long now) {
        changedAt = now;
        if (handedOverAt.filter(at -> now - at < FAILOVER_NANOS).isPresent()) {
            excluded = onlyServer();
            if (attachments.containsKey(self)) {
                handedOverAt = Optional.empty();
            }
        } else if (!attachments.isEmpty()) {
            excluded = excluded.filter(attachments::containsKey);
        }
    }

    /** Returns the other server through which all clients are attached, if there is one. */
    Optional<ServerId> onlyServer() {
        return attachments.size() == 1 && !attachments.containsKey(self)
                ? Optional.of(attachments.keySet().iterator().next())
                : Optional.empty();
    }

    /**
     * Returns the server that the lease should move to, because all clients have been attached
     * through it for {@code delay}. Call it periodically.
     *
     * @param inService whether a server may be given leases. One that may not has handed its leases
     *     over for that reason, so it may have them back afterwards
     */
    Optional<ServerId> target(long delay, Predicate<ServerId> inService, long now) {
        excluded = excluded.filter(inService);
        Optional<ServerId> only = onlyServer();
        if (only.filter(inService).isEmpty()) {
            changedAt = now;
            return Optional.empty();
        }
        return now - changedAt < delay || only.equals(excluded) ? Optional.empty() : only;
    }
}
