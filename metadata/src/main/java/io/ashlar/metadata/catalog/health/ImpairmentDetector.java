package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.Impairments.Cause;
import io.ashlar.metadata.model.Impairments.Fault;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.ProbeWindows;
import io.ashlar.metadata.model.ServerRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Decides which servers are impaired, and why (failure-detection.md). It is a pure function of the
 * servers' reports, which contain their own history, so a new leader reaches the same result at
 * once.
 *
 * <p>Every rule compares a server with its peers. A fault that half of the servers have is a
 * property of the cluster, and no server is blamed for it.
 */
public final class ImpairmentDetector {

    /** No shorter wait for a processor counts as starvation. */
    private static final int MIN_DELAY_MICROS = 10_000;

    private static final int DELAY_FACTOR = 5;

    private static final int TRANSFER_FACTOR = 3;

    /** With this mean delay, a process was paused for long enough to time its links out. */
    private static final int PAUSED_MICROS = 30_000;

    /** Two servers must see a fault, and reach a third one well, to tell whose fault it is. */
    private static final int MIN_WITNESSES = 2;

    private final Map<ServerId, ProbeReport> reports;

    /** For each running server, the probes between it and each neighbour, in both directions. */
    private final Map<ServerId, Map<ServerId, List<ProbeReport.Link>>> links = new TreeMap<>();

    private ImpairmentDetector(List<ServerRow> servers, Map<ServerId, ProbeReport> reports) {
        this.reports = reports;
        Map<ServerId, ServerRow> rows = new HashMap<>();
        servers.forEach(row -> rows.put(row.id(), row));
        for (ServerRow from : servers) {
            if (!from.alive()) {
                continue;
            }
            links.computeIfAbsent(from.id(), _ -> new TreeMap<>());
            for (ProbeReport.Link link : report(from.id()).links()) {
                ServerRow to = rows.get(link.server());
                if (to != null && to.nonce() == link.nonce() && isRunning(to, link)) {
                    add(from.id(), to.id(), link);
                    add(to.id(), from.id(), link);
                }
            }
        }
    }

    /**
     * Finds the impaired servers.
     *
     * @param reports the last report of each server's current process, even if its session has
     *     expired
     */
    public static Impairments find(List<ServerRow> servers, Map<ServerId, ProbeReport> reports) {
        return new ImpairmentDetector(servers, reports).find();
    }

    /** A faulty link can cost a server its session, although it still answers small probes. */
    private static boolean isRunning(ServerRow server, ProbeReport.Link link) {
        return server.alive() || ProbeWindows.isCurrent(link.answered());
    }

    private void add(ServerId server, ServerId neighbour, ProbeReport.Link link) {
        links.computeIfAbsent(server, _ -> new TreeMap<>())
                .computeIfAbsent(neighbour, _ -> new ArrayList<>())
                .add(link);
    }

    private Impairments find() {
        int[] medians = medianDelays();
        Map<ServerId, Fault> faults = new HashMap<>();
        for (ServerId server : links.keySet()) {
            starvation(server, medians)
                    .or(() -> linkFault(server))
                    .ifPresent(fault -> faults.put(server, fault));
        }
        if (2 * faults.size() >= links.size()) {
            faults.clear();
        }
        List<Impairments.Path> paths = new ArrayList<>();
        for (ServerId first : links.keySet()) {
            for (ServerId second : neighbours(first).keySet()) {
                if (first.compareTo(second) < 0
                        && !faults.containsKey(first)
                        && !faults.containsKey(second)
                        && ProbeWindows.isCurrent(
                                symptoms(first, second, Cause.LARGE_PACKETS_LOST)
                                        & ~paused(first)
                                        & ~paused(second))) {
                    paths.add(new Impairments.Path(first, second));
                }
            }
        }
        return new Impairments(faults, paths, Set.of());
    }

    /** Returns the median delay of each window. It is missing, as -1, for fewer than 3 servers. */
    private int[] medianDelays() {
        int[] medians = new int[ProbeWindows.KEPT];
        for (int window = 0; window < medians.length; window++) {
            int age = window;
            int[] delays =
                    links.keySet().stream()
                            .map(server -> report(server).delayMicros())
                            .filter(history -> age < history.size())
                            .mapToInt(history -> history.get(age))
                            .sorted()
                            .toArray();
            medians[window] = delays.length > MIN_WITNESSES ? delays[delays.length / 2] : -1;
        }
        return medians;
    }

    private Optional<Fault> starvation(ServerId server, int[] medians) {
        ProbeReport report = report(server);
        int windows = 0;
        long total = 0;
        for (int age = 0; age < Math.min(medians.length, report.delayMicros().size()); age++) {
            int delay = report.delayMicros().get(age);
            if (medians[age] >= 0
                    && delay >= Math.max(MIN_DELAY_MICROS, (long) DELAY_FACTOR * medians[age])
                    && (report.processorBusy() & 1 << age) == 0) {
                windows |= 1 << age;
                total += delay;
            }
        }
        return ProbeWindows.isPersistent(windows)
                ? Optional.of(
                        new Fault(
                                Cause.STARVED_PROCESSOR, (int) (total / Integer.bitCount(windows))))
                : Optional.empty();
    }

    private Optional<Fault> linkFault(ServerId server) {
        for (Cause cause : Cause.values()) {
            List<ServerId> witnesses =
                    neighbours(server).keySet().stream()
                            .filter(neighbour -> isFaulty(server, neighbour, cause))
                            .filter(neighbour -> hasGoodLink(neighbour, server, cause))
                            .toList();
            if (witnesses.size() >= MIN_WITNESSES
                    && 2 * witnesses.size() > neighbours(server).size()) {
                return Optional.of(
                        new Fault(
                                cause,
                                cause == Cause.SLOW_LINK
                                        ? transferMicros(server, witnesses.getFirst())
                                        : 0));
            }
        }
        return Optional.empty();
    }

    /** Leaves out the windows in which the server's own load or a pause explains the symptom. */
    private boolean isFaulty(ServerId server, ServerId neighbour, Cause cause) {
        ProbeReport own = report(server);
        int windows = symptoms(server, neighbour, cause) & ~paused(server);
        // A server of an older release does not report its load.
        int networkBusy = own.equals(ProbeReport.NONE) ? ~0 : own.networkBusy();
        return switch (cause) {
            case STARVED_PROCESSOR -> false;
            case LARGE_PACKETS_LOST -> windows != 0;
            case FLAPPING_LINK -> ProbeWindows.isPersistent(windows);
            case PACKET_LOSS ->
                    ProbeWindows.isPersistent(windows & ~ProbeWindows.widen(networkBusy));
            case SLOW_LINK ->
                    ProbeWindows.isPersistent(
                            windows & ~ProbeWindows.widen(networkBusy | own.processorBusy()));
        };
    }

    /** Whether a witness has a link to a third server that lacks the suspect's symptom. */
    private boolean hasGoodLink(ServerId witness, ServerId suspect, Cause cause) {
        return neighbours(witness).keySet().stream()
                .filter(third -> !third.equals(suspect))
                .filter(third ->
                        ProbeWindows.isCurrent(either(witness, third, ProbeReport.Link::answered)))
                .filter(third ->
                        ProbeWindows.countRecent(symptoms(witness, third, cause))
                                <= (cause == Cause.LARGE_PACKETS_LOST ? 0 : 1))
                .anyMatch(third ->
                        cause != Cause.SLOW_LINK
                                || transferMicros(witness, suspect)
                                        >= (long) TRANSFER_FACTOR * transferMicros(witness, third));
    }

    private int symptoms(ServerId one, ServerId other, Cause cause) {
        return switch (cause) {
            case STARVED_PROCESSOR -> 0;
            case LARGE_PACKETS_LOST -> either(one, other, ProbeReport.Link::stalled);
            case FLAPPING_LINK -> worse(one, other, ProbeReport.Link::broken);
            case PACKET_LOSS -> either(one, other, ProbeReport.Link::lossy);
            case SLOW_LINK -> worse(one, other, ProbeReport.Link::slow);
        };
    }

    /**
     * Returns the history of one direction. Both record the same break or the same burst of other
     * work, perhaps in different windows, so their union would count it twice.
     */
    private int worse(ServerId one, ServerId other, ToIntFunction<ProbeReport.Link> history) {
        return probes(one, other).stream()
                .map(history::applyAsInt)
                .max(Comparator.comparingInt(Integer::bitCount))
                .orElse(0);
    }

    private int either(ServerId one, ServerId other, ToIntFunction<ProbeReport.Link> history) {
        return probes(one, other).stream().mapToInt(history).reduce(0, (a, b) -> a | b);
    }

    private int transferMicros(ServerId one, ServerId other) {
        return probes(one, other).stream()
                .mapToInt(ProbeReport.Link::transferMicros)
                .max()
                .orElse(0);
    }

    private int paused(ServerId server) {
        List<Integer> delays = report(server).delayMicros();
        int windows = 0;
        for (int age = 0; age < Math.min(ProbeWindows.KEPT, delays.size()); age++) {
            windows |= delays.get(age) >= PAUSED_MICROS ? 1 << age : 0;
        }
        return ProbeWindows.widen(windows);
    }

    private List<ProbeReport.Link> probes(ServerId one, ServerId other) {
        return neighbours(one).getOrDefault(other, List.of());
    }

    private Map<ServerId, List<ProbeReport.Link>> neighbours(ServerId server) {
        return links.getOrDefault(server, Map.of());
    }

    private ProbeReport report(ServerId server) {
        return reports.getOrDefault(server, ProbeReport.NONE);
    }
}
