package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.StalledCopy;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The leader's in-memory state, which it uses to validate commands and answer queries. None of it
 * is replicated.
 *
 * @param peers the metadata peers, as {@code id@host:port}; empty if the caller does not know them
 * @param levels the level of each reachable metadata peer's release, until the upgrade is finalized
 * @param reports the last heartbeat report of each live server
 * @param cutOff live servers that are partitioned from most of the others
 * @param inFlight the space on each device that is set aside for volumes whose creation has not
 *     been applied yet
 * @param nowMillis the leader's clock at its last check, in ms since 1970; 0 before the first
 * @param clockMillis the leader's clock now, in ms since 1970
 * @param findings what the leader has concluded from all reports
 */
public record LeaderView(
        List<String> peers,
        Map<String, Integer> levels,
        Map<ServerId, ServerReport> reports,
        Set<ServerId> cutOff,
        Map<DeviceId, Usage> inFlight,
        long nowMillis,
        long clockMillis,
        Findings findings) {
    /**
     * Faults that no single server reports.
     *
     * @param impairments the servers and metadata peers that work much worse than the others
     * @param stalled the copies that no longer advance
     * @param kubernetes the problems that the CSI driver has found
     * @param scanned the result of the last scan of all volumes
     */
    public record Findings(
            Impairments impairments,
            List<StalledCopy> stalled,
            List<Problem> kubernetes,
            Scanned scanned) {
        public static final Findings NONE =
                new Findings(Impairments.NONE, List.of(), List.of(), Scanned.NONE);
    }

    /**
     * What only a scan of all volumes can find.
     *
     * @param unprotected the volumes without a recent backup
     * @param owned the volumes that have an owner
     * @param unencrypted the number of volumes without a key, except the deleted ones
     */
    public record Scanned(Optional<Problem> unprotected, List<VolumeId> owned, int unencrypted) {
        public static final Scanned NONE = new Scanned(Optional.empty(), List.of(), 0);
    }

    /** The view of a newly elected leader. */
    public static final LeaderView NOTHING = of(Map.of(), Set.of(), Map.of(), 0);

    /** Returns the view at a check of the leader, without the list of peers. */
    public static LeaderView of(
            Map<ServerId, ServerReport> reports,
            Set<ServerId> cutOff,
            Map<String, Integer> levels,
            long nowMillis) {
        return new LeaderView(
                List.of(),
                Map.copyOf(levels),
                Map.copyOf(reports),
                Set.copyOf(cutOff),
                Map.of(),
                nowMillis,
                nowMillis,
                Findings.NONE);
    }

    public Impairments impairments() {
        return findings.impairments;
    }

    public LeaderView with(Findings found) {
        return new LeaderView(
                peers, levels, reports, cutOff, inFlight, nowMillis, clockMillis, found);
    }

    public LeaderView withInFlight(Map<DeviceId, Usage> space) {
        return new LeaderView(
                peers, levels, reports, cutOff, space, nowMillis, clockMillis, findings);
    }

    /** Returns the view for a request to this group, at this time of the leader's clock. */
    public LeaderView at(List<String> group, long millis) {
        return new LeaderView(
                group, levels, reports, cutOff, inFlight, nowMillis, millis, findings);
    }

    /** Returns a server's last report, or {@link ServerReport#NONE}. */
    public ServerReport report(ServerId server) {
        return reports.getOrDefault(server, ServerReport.NONE);
    }

    /** Returns the load in each report. */
    public Stream<ServerLoad> loads() {
        return reports.values().stream().map(ServerReport::load);
    }

    /** Returns the copies that their devices have refused for lack of space. */
    public Stream<SpaceDemand.RefusedCopy> refusedCopies() {
        return loads().flatMap(load -> load.demand().refused().stream());
    }

    /** Returns the space of each reported device, in a new map. */
    public Map<DeviceId, ServerReport.DeviceSpace> spaces() {
        Map<DeviceId, ServerReport.DeviceSpace> spaces = new HashMap<>();
        reports.values()
                .forEach(report ->
                        report.devices().forEach(space -> spaces.put(space.device(), space)));
        return spaces;
    }

    /** Returns the servers and devices that coordinators should do without. */
    public Avoided avoided() {
        return new Avoided(
                impairments().servers().keySet(),
                loads().flatMap(load -> load.demand().fileSystemFull().stream())
                        .collect(Collectors.toSet()));
    }

    /**
     * Refuses a command until every live server has reported to this leader, which knows the free
     * space, the keys and the NVMe paths only then.
     */
    public void requireReports(TablesView tables) {
        for (ServerId server : Views.liveServers(tables)) {
            if (!reports.containsKey(server)) {
                throw Refusal.unavailable(
                        "server '%s' has not yet reported to the metadata leader: try again in a moment"
                                .formatted(server));
            }
        }
    }

    /**
     * Whether servers on other machines can join. They cannot if a metadata peer has a loopback
     * address.
     */
    public boolean allowsRemoteServers() {
        return !peers.isEmpty()
                && peers.stream().map(LeaderView::address).noneMatch(HostPort::isLoopback);
    }

    /** Returns the address of one of the {@link #peers}. */
    public static HostPort address(String peer) {
        return HostPort.parse(peer.substring(peer.lastIndexOf('@') + 1));
    }
}
