package io.ashlar.metadata.catalog.rules;

import static java.util.stream.Collectors.toCollection;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.CandidatePool.Request;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.InitialMirrors;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses devices for mirrors. The mirrors of an extent are always on distinct servers, on devices
 * that the volume's policy allows, and in distinct zones where possible. Among the remaining
 * devices, the least full are preferred ({@link Candidate#score}, {@link CandidatePool}). An
 * instance counts its own choices, so that the extents of one volume spread out. The same tables
 * and reports always give the same choices. Not thread-safe.
 *
 * <p>Volumes are thin-provisioned, so a device can be allocated {@link DeviceRow#OVERCOMMIT} times
 * its capacity. Actual space is checked on each write, where a full device returns ENOSPC
 * (guarantee P8 in protocol.md).
 */
public final class Placement {

    /** The most unsettled extents that are searched for copies in progress. */
    private static final int MAX_PENDING_EXTENTS = 4096;

    /** The order of a new extent's mirrors. It does not depend on reports or on the hash. */
    private static final Comparator<Candidate> MIRROR_ORDER =
            Comparator.comparingLong(Candidate::unallocatedBytes)
                    .reversed()
                    .thenComparingLong(c -> c.usage().mirrors())
                    .thenComparing(c -> c.device().server());

    private final TablesView tables;
    private final Map<DeviceId, Candidate> candidates = new HashMap<>();
    private final Map<Optional<DeviceClass>, CandidatePool> pools = new HashMap<>();

    /**
     * The used and the allocated bytes of the devices with reports. Their ratio estimates how much
     * of a mirror is written.
     */
    private final double usedBytes;

    private double allocatedBytes;

    private long seed;
    private boolean copiesCounted;

    private Placement(TablesView tables, LeaderView leader) {
        Map<DeviceId, DeviceFill> fills = DeviceFill.of(leader);
        Avoided avoided = leader.avoided();
        this.tables = tables;
        this.seed = tables.cluster().next().nextMirror();
        Map<DeviceId, Usage> usage = new HashMap<>();
        tables.usage().scan(usage::put);
        this.usedBytes = fills.values().stream().mapToDouble(DeviceFill::usedBytes).sum();
        this.allocatedBytes =
                fills.keySet().stream()
                        .mapToDouble(id -> usage.getOrDefault(id, Usage.NONE).bytes())
                        .sum();

        Map<ServerId, ServerRow> servers = new HashMap<>();
        tables.servers().scan(servers::put);
        for (DeviceRow device : tables.devices().rows()) {
            ServerRow server = Objects.requireNonNull(servers.get(device.server()));
            if (accepts(server, device) && !leader.cutOff().contains(server.id())) {
                Usage stored = usage.getOrDefault(device.id(), Usage.NONE);
                Optional<DeviceFill> reported = Optional.ofNullable(fills.get(device.id()));
                DeviceFill fill =
                        reported.orElseGet(() ->
                                new DeviceFill(0, device.capacityBytes())
                                        .plus(written(stored.bytes())));
                candidates.put(
                        device.id(),
                        new Candidate(
                                device.withSlow(avoided.includes(device)),
                                server.zone(),
                                fill,
                                reported.filter(DeviceFill::full).isPresent(),
                                stored.plus(
                                        leader.inFlight().getOrDefault(device.id(), Usage.NONE)),
                                0));
            }
        }
    }

    /** Whether a device can take new mirrors, according to its row and that of its server. */
    public static boolean accepts(ServerRow server, DeviceRow device) {
        return server.inService() && device.online() && !device.draining();
    }

    /**
     * Creates a placement over the devices that {@linkplain #accepts can take mirrors}, on the
     * servers that are not cut off. It counts the space of volume creations in flight, and
     * estimates the fill of a device without a report.
     */
    public static Placement over(TablesView tables, LeaderView leader) {
        return new Placement(tables, leader);
    }

    /** Stops considering a device, and returns this placement. */
    public Placement exclude(DeviceId device) {
        candidates.remove(device);
        pools.clear();
        return this;
    }

    /** Refuses a volume if too few servers or zones can take the mirrors of an extent. */
    public void checkServers(String volume, VolumePolicy policy) {
        Refusal.throwIfPresent(ErrorCode.UNPLACEABLE, shortage(volume, policy));
    }

    /**
     * Returns the policy with which new extents are placed ({@link InitialMirrors}).
     *
     * @throws Refusal as {@link #checkServers} does
     */
    public VolumePolicy initial(String volume, VolumePolicy policy) {
        if (shortage(volume, policy).isEmpty()) {
            return policy;
        }
        Set<ServerId> usable = usable(policy);
        VolumePolicy initial =
                policy.withMirrors(
                        InitialMirrors.of(
                                policy,
                                tables.servers().rows(),
                                tables.devices().rows(),
                                row -> usable.contains(row.id())));
        checkServers(volume, initial);
        return initial;
    }

    /**
     * Describes the lack of servers or zones for a volume's mirrors, and the remedy, if there is
     * one.
     */
    public Optional<String> shortage(String volume, VolumePolicy policy) {
        if (policy.deviceClass().isPresent()
                && tables.devices().rows().stream().noneMatch(policy::allowsClassOf)) {
            Set<String> classes =
                    tables.devices().rows().stream()
                            .flatMap(d -> d.deviceClass().stream())
                            .map(DeviceClass::name)
                            .collect(toCollection(TreeSet::new));
            return Optional.of(
                    "volume '%s' needs devices of class '%s', but no device has that class (existing classes: %s): choose another class, or assign it with 'ashlar device set-class'"
                            .formatted(volume, policy.deviceClass().get(), Names.all(classes)));
        }
        Set<ServerId> usable = usable(policy);
        String ofClass = policy.deviceClass().map(c -> " of class '" + c + "'").orElse("");
        if (usable.size() < policy.mirrors()) {
            Set<ServerId> unusable = new TreeSet<>();
            tables.servers().scan((id, _) -> unusable.add(id));
            unusable.removeAll(usable);
            return Optional.of(
                    "volume '%s' needs %s servers for its mirrors, but %s can take one now (%s)%s: start more servers, or ask for fewer mirrors"
                            .formatted(
                                    volume,
                                    policy.mirrors(),
                                    usable.size(),
                                    Names.all(usable),
                                    unusable.isEmpty()
                                            ? ""
                                            : "; not alive, unreachable, draining, in maintenance mode or without an online device%s: %s"
                                                    .formatted(ofClass, Names.all(unusable))));
        }
        Set<String> zones =
                eligible(policy).map(Candidate::zone).collect(toCollection(TreeSet::new));
        if (policy.strictZones() && zones.size() < policy.mirrors()) {
            return Optional.of(
                    "volume '%s' has strict zones and needs %s zones for its mirrors, but %s can take one on a device%s now (%s): add servers in other zones, ask for fewer mirrors, or do without strict zones"
                            .formatted(
                                    volume,
                                    policy.mirrors(),
                                    zones.size(),
                                    ofClass,
                                    Names.all(zones)));
        }
        return Optional.empty();
    }

    /** Returns the servers that can take a mirror of a volume with this policy. */
    public Set<ServerId> usable(VolumePolicy policy) {
        return eligible(policy).map(c -> c.device().server()).collect(toCollection(TreeSet::new));
    }

    private Stream<Candidate> eligible(VolumePolicy policy) {
        return candidates.values().stream().filter(c -> policy.allowsClassOf(c.device()));
    }

    /** Chooses a device for each mirror of a new extent. Call {@link #checkServers} first. */
    public List<DeviceRow> place(String volume, VolumePolicy policy, long bytes) {
        Set<ServerId> servers = new HashSet<>();
        Set<String> zones = new HashSet<>();
        List<Candidate> chosen = new ArrayList<>(policy.mirrors());
        seed += volume.hashCode();
        for (int i = 0; i < policy.mirrors(); i++) {
            Candidate next =
                    take(
                                    policy,
                                    new Request(
                                            servers,
                                            zones,
                                            policy.strictZones(),
                                            bytes,
                                            false,
                                            _ -> true))
                            .orElseThrow(() -> noSpace(volume, policy, bytes));
            servers.add(next.device().server());
            zones.add(next.zone());
            chosen.add(next);
        }
        return chosen.stream().sorted(MIRROR_ORDER).map(Candidate::device).toList();
    }

    /**
     * Chooses a device to which an existing extent is copied, or returns empty if none qualifies.
     * The copies that are already in progress count against their devices. Free space only ranks
     * the devices; a copy that is to start now needs {@link CopyTargets}.
     *
     * @param notServers the servers of the extent's other mirrors
     * @param notZones their zones, which are used only if no other zone qualifies and the policy
     *     allows it
     * @param bytes the size of the extent
     */
    public Optional<DeviceRow> placeOne(
            VolumePolicy policy, Set<ServerId> notServers, Set<String> notZones, long bytes) {
        return placeCopy(
                policy,
                new Request(notServers, notZones, policy.strictZones(), bytes, true, _ -> true));
    }

    private Optional<DeviceRow> placeCopy(VolumePolicy policy, Request request) {
        if (!copiesCounted) {
            copiesCounted = true;
            countCopies();
        }
        return take(policy, request).map(Candidate::device);
    }

    /** Like {@link #placeOne}, for an extent with these other mirrors, among devices with space. */
    public Optional<DeviceRow> placeBeside(
            VolumePolicy policy, List<MirrorId> others, long bytes, Predicate<DeviceId> hasSpace) {
        Set<ServerId> servers = new HashSet<>();
        Set<String> zones = new HashSet<>();
        for (MirrorId mirror : others) {
            ServerId server = Views.serverOf(tables, mirror);
            servers.add(server);
            zones.add(tables.servers().require(server).zone());
        }
        return placeCopy(
                policy, new Request(servers, zones, policy.strictZones(), bytes, true, hasSpace));
    }

    /** Counts the mirrors that are not in sync yet, because the reports lack most of their data. */
    private void countCopies() {
        Map<VolumeId, VolumeRow> volumes = new HashMap<>();
        List<Map.Entry<DeviceId, Long>> pending = new ArrayList<>();
        for (var entry : Views.unsettled(tables, MAX_PENDING_EXTENTS)) {
            ExtentRow row = tables.extents().require(entry.getKey());
            for (MirrorId mirror : row.mirrors()) {
                if (row.inSync().contains(mirror) || row.retiring().contains(mirror)) {
                    continue;
                }
                DeviceId target = tables.locations().require(mirror).device();
                if (candidates.containsKey(target)) {
                    VolumeRow volume =
                            volumes.computeIfAbsent(
                                    row.volume(), id -> tables.volumes().require(id));
                    pending.add(Map.entry(target, volume.extentSize(row.index())));
                }
            }
        }
        allocatedBytes -= pending.stream().mapToLong(Map.Entry::getValue).sum();
        for (Map.Entry<DeviceId, Long> copy : pending) {
            Candidate target = Objects.requireNonNull(candidates.get(copy.getKey()));
            update(target, target.withCopy(written(copy.getValue())));
        }
    }

    /** Estimates the written bytes of mirrors with this total size. */
    private long written(long bytes) {
        return (long) (bytes * Math.min(1, usedBytes / Math.max(1, allocatedBytes)));
    }

    private Optional<Candidate> take(VolumePolicy policy, Request request) {
        CandidatePool pool =
                pools.computeIfAbsent(
                        policy.deviceClass(),
                        _ -> {
                            CandidatePool created = new CandidatePool(request.bytes());
                            eligible(policy).forEach(created::add);
                            return created;
                        });
        Optional<Candidate> chosen = pool.choose(request, hash(seed++));
        chosen.ifPresent(before -> {
            Candidate after = before.withMirror(request.bytes());
            update(before, request.copy() ? after.withCopy(written(request.bytes())) : after);
        });
        return chosen;
    }

    /** The SplitMix64 hash, which maps consecutive numbers to unrelated ones. */
    private static long hash(long number) {
        long bits = number + 0x9E3779B97F4A7C15L;
        bits = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
        return bits ^ (bits >>> 31);
    }

    private void update(Candidate before, Candidate after) {
        candidates.put(after.device().id(), after);
        pools.forEach((required, pool) -> {
            if (Eligibility.matches(required, after.device())) {
                pool.update(before, after);
            }
        });
    }

    /** Returns how often two devices have been compared, which measures the work done so far. */
    public long comparisons() {
        return pools.values().stream().mapToLong(CandidatePool::comparisons).sum();
    }

    /** Whether this total of allocated bytes is within the device's overcommit limit. */
    public static boolean fits(DeviceRow device, long placed) {
        return placed / DeviceRow.OVERCOMMIT <= device.capacityBytes();
    }

    /** Returns the refusal for an extent whose mirrors exceed the overcommit limit. */
    public static Refusal noSpace(String volume, VolumePolicy policy, long bytes) {
        return new Refusal(
                ErrorCode.NO_SPACE,
                "volume '%s': fewer than %s %s have a device%s with room for %s more (a device can be overcommitted to %s times its capacity): add devices, or delete volumes"
                        .formatted(
                                volume,
                                policy.mirrors(),
                                policy.strictZones() ? "zones" : "servers",
                                policy.deviceClass().map(c -> " of class '" + c + "'").orElse(""),
                                new ByteSize(bytes),
                                DeviceRow.OVERCOMMIT));
    }
}
