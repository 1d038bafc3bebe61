package io.ashlar.metadata.catalog.rules;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Devices in order of preference. They are grouped by zone, so that a search skips an excluded zone
 * in one step, and finds the best devices without visiting the others.
 */
final class CandidateQueue {

    private final Comparator<Candidate> order;
    private final Map<String, NavigableSet<Candidate>> zones = new HashMap<>();

    /** The best device of each zone. */
    private final NavigableSet<Candidate> heads;

    CandidateQueue(Comparator<Candidate> order) {
        this.order = order;
        this.heads = new TreeSet<>(order);
    }

    void add(Candidate candidate) {
        NavigableSet<Candidate> zone = zone(candidate);
        if (!zone.isEmpty()) {
            heads.remove(zone.first());
        }
        zone.add(candidate);
        heads.add(zone.first());
    }

    void remove(Candidate candidate) {
        NavigableSet<Candidate> zone = zone(candidate);
        zone.remove(candidate);
        if (heads.remove(candidate) && !zone.isEmpty()) {
            heads.add(zone.first());
        }
    }

    private NavigableSet<Candidate> zone(Candidate candidate) {
        return zones.computeIfAbsent(candidate.zone(), _ -> new TreeSet<>(order));
    }

    /** Returns the best {@code count} accepted devices outside these zones, best first. */
    List<Candidate> best(int count, Set<String> notZones, Predicate<Candidate> accepted) {
        List<Candidate> best = new ArrayList<>(count + 1);
        for (Candidate head : heads) {
            if (!improves(best, count, head)) {
                break;
            }
            if (notZones.contains(head.zone())) {
                continue;
            }
            for (Candidate candidate : zone(head)) {
                if (!improves(best, count, candidate)) {
                    break;
                }
                if (accepted.test(candidate)) {
                    best.add(-Collections.binarySearch(best, candidate, order) - 1, candidate);
                    if (best.size() > count) {
                        best.removeLast();
                    }
                }
            }
        }
        return best;
    }

    private boolean improves(List<Candidate> best, int count, Candidate candidate) {
        return best.size() < count || order.compare(candidate, best.getLast()) < 0;
    }
}
