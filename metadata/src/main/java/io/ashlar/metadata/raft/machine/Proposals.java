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
 * What this leader has proposed and not applied yet. Whoever plans meanwhile sees tables without
 * it: volumes made at once would all be placed where there was most room before any of them.
 * Thread-safe.
 */
final class Proposals {

    /** Ratis may drop a request and not say so: older ones will not come. */
    private static final long EXPIRY_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * @param since when it was proposed, on the clock of {@link System#nanoTime}
     * @param late whether it makes something while others that do are under way
     */
    record Proposal(Event event, long since, boolean late) {}

    /** Those that make something. */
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

    /** Another leadership begins: what the last one proposed is applied, or will not be. */
    synchronized void restart() {
        inFlight.clear();
    }

    /** What the volumes that are being made will take of each device. */
    synchronized Map<DeviceId, Usage> inFlightUsage() {
        Map<DeviceId, Usage> taken = new HashMap<>();
        for (Proposal proposal : inFlight) {
            if (proposal.event instanceof Event.VolumeCreated created) {
                add(created, taken);
            }
        }
        return taken;
    }

    private static void add(Event.VolumeCreated created, Map<DeviceId, Usage> taken) {
        int copies = created.volume().policy().mirrors();
        int next = 0;
        for (ExtentRow extent : created.extents()) {
            Usage one = new Usage(1, created.volume().extentSize(extent.index()));
            for (LocationRow at : created.locations().subList(next, next + copies)) {
                taken.merge(at.device(), one, Usage::plus);
            }
            next += copies;
        }
    }
}
