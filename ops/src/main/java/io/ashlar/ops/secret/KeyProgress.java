package io.ashlar.ops.secret;

import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.ops.authority.KeyReport;
import io.ashlar.ops.machine.setup.GroupPeers;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides from the agents' reports whether a replacement may take its next step. It does no I/O.
 *
 * @param reports by machine: a member's own, and each member's last one of a host
 * @param failures why members have not answered, by name
 * @param silence the age of its newest report at which a host counts as down
 */
record KeyProgress(
        MachineList list,
        Map<String, List<KeyReport>> reports,
        Map<String, String> failures,
        Duration silence) {

    private List<KeyReport> of(Machine machine) {
        return reports.getOrDefault(machine.name(), List.of());
    }

    private boolean isUp(Machine machine) {
        return of(machine).stream()
                .anyMatch(report -> machine.isMember() || report.age().compareTo(silence) <= 0);
    }

    /** Returns a machine's newest report. */
    KeyReport latest(Machine machine) {
        return of(machine).stream()
                .filter(report -> report.version() > 0 || !report.problem().isEmpty())
                .min(Comparator.comparing(KeyReport::age))
                .orElse(KeyReport.NONE);
    }

    /** Returns the machines that a replacement does not wait for. */
    List<Machine> down() {
        return list.machines().stream().filter(one -> !isUp(one)).toList();
    }

    /** Returns the other machines. */
    List<Machine> up() {
        return list.machines().stream().filter(this::isUp).toList();
    }

    /** Returns the running machines that are not known yet to be able to follow a replacement. */
    List<Machine> unheard() {
        return up().stream()
                .filter(one -> latest(one).spares().isEmpty() && latest(one).problem().isEmpty())
                .toList();
    }

    /** Returns the running machines that have not followed a version of the list. */
    List<Machine> behind(long version) {
        return up().stream().filter(one -> latest(one).version() < version).toList();
    }

    /**
     * Returns why a change of keys would cut off the operator, a running server or host, or the
     * quorum.
     *
     * @param outside whether daemons may have certificates of an outside CA, and so no agent
     */
    Optional<String> lockout(
            Machine self, Set<String> liveServers, GroupPeers peers, boolean outside) {
        List<String> following =
                up().stream().filter(Machine::isMember).map(Machine::name).toList();
        if (!following.contains(self.name())) {
            return Optional.of("this machine would lose its access: " + failures.get(self.name()));
        }
        for (String server : new TreeSet<>(liveServers)) {
            if (!following.contains(server) && (outside || failures.containsKey(server))) {
                return Optional.of(
                        "the running server '%s' would be locked out: %s"
                                .formatted(
                                        server,
                                        failures.getOrDefault(
                                                server,
                                                "no member has its name, so no agent gives it the new keys")));
            }
        }
        long voters =
                following.stream()
                        .flatMap(member -> peers.on(member, list.members()).stream())
                        .distinct()
                        .count();
        if ((outside || !failures.isEmpty())
                && !peers.names().isEmpty()
                && voters * 2 <= peers.names().size()) {
            return Optional.of(
                    "the metadata group would lose its quorum: only %d of its %d peers are on members whose agents answer%s"
                            .formatted(
                                    voters,
                                    peers.names().size(),
                                    failures.values().stream()
                                            .map(why -> "; " + why)
                                            .collect(Collectors.joining())));
        }
        return up().stream()
                .filter(one -> latest(one).problem().equals(KeyReport.OUTDATED))
                .findFirst()
                .map(host ->
                        "host '%s' would be locked out: %s"
                                .formatted(host.name(), KeyReport.OUTDATED));
    }
}
