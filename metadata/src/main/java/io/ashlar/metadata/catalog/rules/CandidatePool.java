package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.Candidate.Tier;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The devices that satisfy one device class requirement, and the rules for choosing among them. */
final class CandidatePool {

    /** The hash chooses among one device in this many, up to {@link #MAX_CHOICES} devices. */
    private static final int DEVICES_PER_CHOICE = 5;

    private static final int MAX_CHOICES = 8;

    /** The hash never chooses a device whose score is this much worse than the best. */
    private static final double MAX_SCORE_GAP = 0.1;

    /** A device should receive at most this multiple of its capacity's share of all copies. */
    private static final int MAX_COPY_SHARE = 2;

    /**
     * The constraints for one mirror.
     *
     * @param copy whether data will be copied to the mirror; the mirrors of a new extent are empty
     * @param hasSpace whether a device has the free space. It is asked only about devices that meet
     *     the other constraints
     */
    record Request(
            Set<ServerId> notServers,
            Set<String> notZones,
            boolean strictZones,
            long bytes,
            boolean copy,
            Predicate<DeviceId> hasSpace) {}

    private final Map<Tier, CandidateQueue> tiers = new EnumMap<>(Tier.class);
    private final Comparator<Candidate> order;
    private final long typicalBytes;
    private int size;
    private long capacityBytes;
    private long copies;
    private long comparisons;

    /** Creates an empty pool that ranks devices for mirrors of about {@code typicalBytes}. */
    CandidatePool(long typicalBytes) {
        this.typicalBytes = typicalBytes;
        Comparator<Candidate> rank =
                Comparator.<Candidate>comparingDouble(c -> c.score(typicalBytes))
                        .thenComparingLong(c -> c.usage().mirrors())
                        .thenComparing(c -> c.device().server())
                        .thenComparing(c -> c.device().id());
        this.order =
                (a, b) -> {
                    comparisons++;
                    return rank.compare(a, b);
                };
    }

    void add(Candidate candidate) {
        queue(candidate.tier()).add(candidate);
        size++;
        capacityBytes += candidate.device().capacityBytes();
        copies += candidate.copies();
    }

    /** Replaces the state of a device that is in this pool. */
    void update(Candidate before, Candidate after) {
        queue(before.tier()).remove(before);
        queue(after.tier()).add(after);
        copies += after.copies() - before.copies();
    }

    private CandidateQueue queue(Tier tier) {
        return tiers.computeIfAbsent(tier, _ -> new CandidateQueue(order));
    }

    /** Returns how often two devices have been compared. */
    long comparisons() {
        return comparisons;
    }

    /**
     * Chooses a device. A distinct zone matters more than fill, except that a full device is the
     * last resort: it would fail the volume's writes.
     */
    Optional<Candidate> choose(Request request, long hash) {
        for (List<Tier> group : List.of(List.of(Tier.NORMAL, Tier.AVOIDED), List.of(Tier.FULL))) {
            List<Candidate> best = best(group, request.notZones(), request);
            if (best.isEmpty() && !request.strictZones()) {
                best = best(group, Set.of(), request);
            }
            if (!best.isEmpty()) {
                double limit = best.getFirst().score(typicalBytes) + MAX_SCORE_GAP;
                long near = best.stream().filter(c -> c.score(typicalBytes) <= limit).count();
                return Optional.of(best.get(Math.floorMod(hash, (int) near)));
            }
        }
        return Optional.empty();
    }

    private List<Candidate> best(List<Tier> group, Set<String> notZones, Request request) {
        int choices = Math.min(MAX_CHOICES, Math.ceilDiv(size, DEVICES_PER_CHOICE));
        Predicate<Candidate> allowed =
                c ->
                        !request.notServers().contains(c.device().server())
                                && c.fits(request.bytes())
                                && request.hasSpace().test(c.device().id());
        List<Predicate<Candidate>> filters =
                request.copy()
                        ? List.of(allowed.and(this::belowCopyShare), allowed)
                        : List.of(allowed);
        for (Tier tier : group) {
            for (Predicate<Candidate> filter : filters) {
                List<Candidate> best = queue(tier).best(choices, notZones, filter);
                if (!best.isEmpty()) {
                    return best;
                }
            }
        }
        return List.of();
    }

    /** Keeps one empty device from receiving a whole repair, which would then run at its speed. */
    private boolean belowCopyShare(Candidate candidate) {
        double share = (double) candidate.device().capacityBytes() / capacityBytes;
        return candidate.copies() < MAX_COPY_SHARE * share * (copies + 1);
    }
}
