package io.ashlar.dataplane.server.metrics;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.ServerLoad.MirrorSize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Chooses the mirrors of a device whose sizes a heartbeat reports, because a device may have too
 * many for one. Half of them are the largest, whose moves matter most to the balancer. The other
 * half rotates through the rest.
 */
final class MirrorSample {

    /** The most mirrors of one device in a report. */
    static final int MAX_MIRRORS = 64;

    private MirrorSample() {}

    /**
     * Returns at most {@code most} of the mirrors that hold data.
     *
     * @param round a counter; each value selects the next part of the smaller mirrors
     */
    static List<MirrorSize> of(Map<MirrorId, Long> sizes, int most, long round) {
        List<MirrorSize> all =
                sizes.entrySet().stream()
                        .filter(entry -> entry.getValue() > 0)
                        .map(entry -> new MirrorSize(entry.getKey(), entry.getValue()))
                        .sorted(
                                Comparator.comparingLong(MirrorSize::allocatedBytes)
                                        .reversed()
                                        .thenComparing(MirrorSize::mirror))
                        .toList();
        if (all.size() <= most) {
            return all;
        }
        List<MirrorSize> sample = new ArrayList<>(all.subList(0, most / 2));
        List<MirrorSize> rest = all.subList(most / 2, all.size());
        int window = most - most / 2;
        for (int i = 0; i < window; i++) {
            sample.add(rest.get((int) ((round * window + i) % rest.size())));
        }
        return List.copyOf(sample);
    }
}
