package io.ashlar.dataplane.server.metrics;

import io.ashlar.dataplane.nbd.ClientTotals;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerReport.VolumeUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the I/O and resync rates that a heartbeat reports for each volume. Only volumes that are
 * being resynced and the busiest volumes are included. Does no I/O. One thread adds samples, and
 * any thread may read the rates.
 */
final class VolumeRates {

    /**
     * The weight of the newest sample in the moving average of the resync rate, which is bursty.
     */
    private static final double WEIGHT = 0.3;

    private static final ClientTotals ZERO = new ClientTotals(0, 0, 0, 0, 0, 0);

    private Map<String, ClientTotals> before = Map.of();
    private Map<String, Long> leftBefore = Map.of();
    private final Map<String, Double> copied = new HashMap<>();
    private long polledAt;
    private volatile List<VolumeUse> now = List.of();

    /** Returns the rates between the last two polls. */
    List<VolumeUse> now() {
        return now;
    }

    /**
     * Takes a new sample.
     *
     * @param clients the totals of client I/O at this server, by volume name
     * @param left the bytes still to resync for each volume coordinated here, by volume name
     * @param nanos the current time on any monotonic clock
     */
    void poll(Map<String, ClientTotals> clients, Map<String, Long> left, long nanos) {
        double seconds = (nanos - polledAt) / 1e9;
        boolean isFirst = polledAt == 0;
        polledAt = nanos;
        copied.keySet().retainAll(left.keySet());
        if (!isFirst && seconds > 0) {
            Set<String> names = new HashSet<>(clients.keySet());
            names.addAll(left.keySet());
            List<VolumeUse> uses = new ArrayList<>();
            for (String name : names) {
                uses.add(use(name, clients, left.getOrDefault(name, 0L), seconds));
            }
            now =
                    uses.stream()
                            .filter(use -> use.leftBytes() > 0 || use.reads() + use.writes() > 0)
                            .sorted(
                                    Comparator.comparing((VolumeUse use) -> use.leftBytes() == 0)
                                            .thenComparing(
                                                    use -> use.reads() + use.writes(),
                                                    Comparator.reverseOrder()))
                            .limit(ServerReport.MOST_VOLUMES)
                            .toList();
        }
        before = Map.copyOf(clients);
        leftBefore = Map.copyOf(left);
    }

    private VolumeUse use(
            String name, Map<String, ClientTotals> clients, long left, double seconds) {
        ClientTotals total = clients.getOrDefault(name, ZERO);
        // Counters that went backwards were reset, for example because the volume was recreated.
        ClientTotals last =
                Optional.ofNullable(before.get(name))
                        .filter(t -> t.reads() <= total.reads() && t.writes() <= total.writes())
                        .orElse(ZERO);
        long requests =
                total.reads()
                        - last.reads()
                        + total.writes()
                        - last.writes()
                        + total.flushes()
                        - last.flushes();
        return new VolumeUse(
                name,
                Math.round((total.reads() - last.reads()) / seconds),
                Math.round((total.writes() - last.writes()) / seconds),
                Math.round((total.readBytes() - last.readBytes()) / seconds),
                Math.round((total.writtenBytes() - last.writtenBytes()) / seconds),
                requests <= 0 ? 0 : Math.round((total.seconds() - last.seconds()) * 1e6 / requests),
                copied(name, left, seconds),
                left);
    }

    private long copied(String name, long left, double seconds) {
        if (left == 0) {
            copied.remove(name);
            return 0;
        }
        double rate = Math.max(0, leftBefore.getOrDefault(name, left) - left) / seconds;
        return Math.round(
                copied.merge(
                        name,
                        rate,
                        (old, newest) -> old == 0 ? newest : old * (1 - WEIGHT) + newest * WEIGHT));
    }
}
