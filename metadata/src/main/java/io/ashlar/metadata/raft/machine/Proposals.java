package io.ashlar.metadata.raft.machine;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Usage;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the events that this leader has proposed but not yet applied. These events are not in the
 * tables yet. Without this class, the leader would place all concurrently created volumes on the
 * same devices, those that the tables show as emptiest. Thread-safe.
 */
final class Proposals {

    /** Ratis may drop a request silently, so a proposal is forgotten after this time. */
    private static final long EXPIRY_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * A proposed event.
     *
     * @param since when it was proposed, by {@link System#nanoTime}
     * @param late whether it allocates ids while another such proposal is in flight
     */
    record Proposal(Event event, long since, boolean late) {}

    /** The proposals that allocate ids. */
    private final Set<Proposal> inFlight = Collections.newSetFromMap(new IdentityHashMap<>());

    synchronized Proposal begin(Event event, long now) {
        inFlight.removeIf(proposal -> now - proposal.since > EXPIRY_NANOS);
        boolean allocatesIds = event.numberedFrom().isPresent();
        Proposal proposal = new Proposal(event, now, allocatesIds && !inFlight.isEmpty());
        if (allocatesIds) {
            inFlight.add(proposal);
        }
        return proposal;
    }

    synchronized void ended(Proposal proposal) {
        inFlight.remove(proposal);
    }

    /** Starts a new leader term. Earlier proposals have been applied by now, or never will be. */
    synchronized void restart() {
        inFlight.clear();
    }

    /** Returns how much of each device the volumes being created will use. */
    synchronized Map<DeviceId, Usage> inFlightUsage() {
        Map<DeviceId, Usage> taken = new HashMap<>();
        for (Proposal proposal : inFlight) {
            if (proposal.event.unwrapped() instanceof Event.VolumeCreated created) {
                add(created, taken);
            }
        }
        return taken;
    }

    private static void add(Event.VolumeCreated created, Map<DeviceId, Usage> taken) {
        int next = 0;
        for (ExtentRow extent : created.extents()) {
            int copies = extent.mirrors().size();
            Usage one = new Usage(1, created.volume().extentSize(extent.index()));
            for (LocationRow at : created.locations().subList(next, next + copies)) {
                taken.merge(at.device(), one, Usage::plus);
            }
            next += copies;
        }
    }
}
