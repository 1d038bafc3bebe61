package io.ashlar.metadata.catalog.rules;

import static java.util.stream.Collectors.joining;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Chooses devices for mirrors. The mirrors of an extent are always on distinct servers, and in
 * distinct zones where possible. Among the remaining devices, the one with the most unallocated
 * space wins. An instance counts its own choices, so that the extents of one volume spread out.
 *
 * <p>Volumes are thin-provisioned, so a device can be allocated {@link #OVERCOMMIT} times its
 * capacity. Actual space is checked on each write, where a full device returns ENOSPC (guarantee P8
 * in protocol.md).
 */
public final class Placement {

    /** The maximum ratio of a device's allocated space to its capacity. */
    public static final int OVERCOMMIT = 10;

    private static final Comparator<Candidate> MOST_FREE =
            Comparator.<Candidate>comparingLong(c -> c.free)
                    .reversed()
                    .thenComparingLong(c -> c.mirrors)
                    .thenComparing(c -> c.device.server())
                    .thenComparing(c -> c.device.id());

    private final List<Candidate> candidates = new ArrayList<>();
    private final Set<ServerId> usable = new TreeSet<>();
    private final Set<ServerId> unusable = new TreeSet<>();

    private Placement() {}

    /**
     * Creates a placement over the online devices of live servers that are not draining.
     *
     * @param cutOff live servers to exclude because they are partitioned from the others
     */
    public static Placement over(TablesView tables, Set<ServerId> cutOff) {
        return over(tables, cutOff, Map.of());
    }

    /** Creates a placement that also counts the space of volume creations in flight. */
    public static Placement over(TablesView tables, LeaderView leader) {
        return over(tables, leader.cutOff(), leader.inFlight());
    }

    private static Placement over(
            TablesView tables, Set<ServerId> cutOff, Map<DeviceId, Usage> inFlight) {
        Placement placement = new Placement();
        for (DeviceRow device : tables.devices().rows()) {
            ServerRow server = tables.servers().get(device.server()).orElseThrow();
            if (server.state() == ServerState.ALIVE
                    && !server.draining()
                    && !cutOff.contains(server.id())
                    && device.state() == DeviceState.ONLINE) {
                Usage usage = tables.usage().get(device.id()).orElse(Usage.NONE);
                Usage pending = inFlight.getOrDefault(device.id(), Usage.NONE);
                placement.candidates.add(new Candidate(device, server.zone(), usage.plus(pending)));
                placement.usable.add(server.id());
            }
        }
        tables.servers().scan((id, _) -> placement.unusable.add(id));
        placement.unusable.removeAll(placement.usable);
        return placement;
    }

    /** Refuses a volume that has more mirrors than there are servers to hold them. */
    public void checkServers(String volume, int mirrors) {
        if (usable.size() < mirrors) {
            throw new Refusal(
                    ErrorCode.UNPLACEABLE,
                    "volume '%s' needs %d servers for its mirrors, but %d can take one now (%s)%s: start more servers, or ask for fewer mirrors"
                            .formatted(
                                    volume,
                                    mirrors,
                                    usable.size(),
                                    names(usable),
                                    unusable.isEmpty()
                                            ? ""
                                            : "; not alive, unreachable, draining or"
                                                    + " without an online device: "
                                                    + names(unusable)));
        }
    }

    /** Returns the servers that can take a mirror. */
    public Set<ServerId> usable() {
        return usable;
    }

    public static String names(Set<ServerId> servers) {
        return servers.isEmpty()
                ? "none"
                : servers.stream().map(ServerId::name).collect(joining(", "));
    }

    /** Chooses a device for each mirror of an extent. Call {@link #checkServers} first. */
    public List<DeviceRow> place(String volume, int mirrors, long bytes) {
        Set<ServerId> servers = new HashSet<>();
        Set<String> zones = new HashSet<>();
        List<DeviceRow> chosen = new ArrayList<>(mirrors);
        for (int i = 0; i < mirrors; i++) {
            Candidate best =
                    best(servers, zones, bytes)
                            .or(() -> best(servers, Set.of(), bytes))
                            .orElseThrow(() -> noSpace(volume, mirrors, bytes));
            best.take(bytes);
            servers.add(best.device.server());
            zones.add(best.zone);
            chosen.add(best.device);
        }
        return chosen;
    }

    /** Chooses a device for one more mirror, or returns empty if none qualifies. */
    public Optional<DeviceRow> placeOne(
            Set<ServerId> notServers, Set<String> notZones, long bytes) {
        Optional<Candidate> chosen =
                best(notServers, notZones, bytes).or(() -> best(notServers, Set.of(), bytes));
        chosen.ifPresent(candidate -> candidate.take(bytes));
        return chosen.map(candidate -> candidate.device);
    }

    private Optional<Candidate> best(Set<ServerId> notServers, Set<String> notZones, long bytes) {
        return candidates.stream()
                .filter(c -> !notServers.contains(c.device.server()))
                .filter(c -> !notZones.contains(c.zone))
                .filter(c -> c.fits(bytes))
                .min(MOST_FREE);
    }

    /** Whether this total of allocated bytes is within the device's overcommit limit. */
    public static boolean fits(DeviceRow device, long placed) {
        return placed / OVERCOMMIT <= device.capacityBytes();
    }

    private Refusal noSpace(String volume, int mirrors, long bytes) {
        return new Refusal(
                ErrorCode.NO_SPACE,
                "volume '%s': fewer than %d servers have a device with room for %s more (a device can be overcommitted to %d times its capacity): add devices, or delete volumes"
                        .formatted(volume, mirrors, new ByteSize(bytes), OVERCOMMIT));
    }

    private static final class Candidate {
        final DeviceRow device;
        final String zone;
        long free;
        long mirrors;

        Candidate(DeviceRow device, String zone, Usage usage) {
            this.device = device;
            this.zone = zone;
            this.free = device.capacityBytes() - usage.bytes();
            this.mirrors = usage.mirrors();
        }

        boolean fits(long bytes) {
            return Placement.fits(device, device.capacityBytes() - free + bytes);
        }

        void take(long bytes) {
            free -= bytes;
            mirrors++;
        }
    }
}
