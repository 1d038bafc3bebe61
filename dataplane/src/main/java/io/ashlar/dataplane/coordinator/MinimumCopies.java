package io.ashlar.dataplane.coordinator;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.HashSet;
import java.util.Set;

/**
 * Keeps a volume's changes and flushes from being acknowledged while any extent has in-sync mirrors
 * on fewer servers than the policy requires (protocol.md, "Minimum number of copies").
 *
 * <p>Such a request fails with {@code READ_ONLY}, and the client's server resends it later. It
 * never waits in the coordinator, so it holds no lock, memory or link capacity that a read, a
 * resync or another volume needs.
 */
public final class MinimumCopies {

    private final int minimum;

    /** The extents that have fewer copies. */
    private final Set<ExtentId> below = new HashSet<>();

    MinimumCopies(int minimum) {
        this.minimum = minimum;
    }

    /** Records the number of servers that have an in-sync mirror of an extent. */
    void update(ExtentId extent, int copies) {
        if (copies < minimum) {
            below.add(extent);
        } else {
            below.remove(extent);
        }
    }

    /** Whether every extent has enough copies. */
    public boolean met() {
        return below.isEmpty();
    }

    /** Fails a new request and returns true if there are too few copies. */
    public boolean refuses(Reply<Done> reply) {
        if (met()) {
            return false;
        }
        reply.failed(
                ErrorCode.READ_ONLY, "the volume has fewer than " + minimum + " in-sync copies");
        return true;
    }

    /**
     * Returns a reply that repeats the check when the request completes, because a mirror may be
     * removed while the request is in flight. If the check passes, enough servers have the change:
     * every member of an in-sync set has all committed changes.
     */
    public Reply<Done> checked(Reply<Done> reply) {
        if (minimum == 1) {
            return reply;
        }
        return Reply.then(
                done -> {
                    if (!refuses(reply)) {
                        reply.done(done);
                    }
                },
                reply);
    }
}
