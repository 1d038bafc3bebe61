package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.ProbeWindows;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceDemand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The state of one server of a {@link FakeSite}, and what it reports. */
public final class FakeServer {

    public static final long CAPACITY = 100L << 30;

    /** One device. */
    public static final class Disk {
        public final DeviceId id = new DeviceId(UUID.randomUUID());
        final String path;
        public boolean hung;
        public boolean fileSystemFull;

        Disk(String path) {
            this.path = path;
        }
    }

    public final ServerId id;
    public final List<Disk> disks = new ArrayList<>();
    public final Set<MasterId> keys = new HashSet<>();
    final Set<MirrorId> suspects = new HashSet<>();
    public final List<DamagedPage> damaged = new ArrayList<>();
    private final UUID identity = UUID.randomUUID();
    public HostPort address;
    long nonce;
    boolean up;
    public boolean firewalled;
    public boolean starved;
    public final List<AttachedClient> clients = new ArrayList<>();

    /** The servers with which it cannot exchange large packets. */
    public final Set<String> smallMtuWith = new HashSet<>();

    public boolean nvme;
    public final Map<HostSubsystem, NvmeConnection> connections = new HashMap<>();

    /** Whether it runs a version that reports no device checks. */
    public boolean outdated;

    /** What it reports about its copies. */
    public ServerLoad copies = ServerLoad.NONE;

    FakeServer(ServerId id, HostPort address) {
        this.id = id;
        this.address = address;
        addDisk();
    }

    /** Adds a disk for the next start. Its path must be quoted in a shell. */
    public void addDisk() {
        disks.add(new Disk("/mnt/%s's disk $%d".formatted(id, disks.size())));
    }

    public Disk disk() {
        return disks.getFirst();
    }

    public Holder process() {
        return new Holder(id, nonce);
    }

    Command registration() {
        return new Command.RegisterServer(
                id,
                identity,
                nonce,
                "zone-" + id,
                address,
                address,
                disks.stream()
                        .map(disk -> new Command.OfferedDevice(disk.id, disk.path, CAPACITY))
                        .toList());
    }

    Query.Heartbeat heartbeat(Collection<FakeServer> all, Map<LocationRow, Long> mirrors) {
        List<ServerReport.DeviceSpace> space = new ArrayList<>();
        for (Disk disk : disks) {
            long used =
                    mirrors.entrySet().stream()
                            .filter(mirror -> mirror.getKey().device().equals(disk.id))
                            .mapToLong(Map.Entry::getValue)
                            .sum();
            space.add(
                    new ServerReport.DeviceSpace(
                            disk.id, used, disk.fileSystemFull ? 0 : Math.max(0, CAPACITY - used)));
        }
        SpaceDemand demand =
                new SpaceDemand(
                        copies.demand().flattens(),
                        copies.demand().refused(),
                        disks.stream()
                                .filter(disk -> disk.fileSystemFull)
                                .map(disk -> disk.id)
                                .toList(),
                        List.of());
        ServerLoad load =
                copies.withDemand(demand)
                        .withMirrors(
                                mirrors.entrySet().stream()
                                        .map(mirror ->
                                                new ServerLoad.MirrorSize(
                                                        mirror.getKey().mirror(),
                                                        mirror.getValue()))
                                        .toList());
        DeviceChecks checks =
                new DeviceChecks(
                        devices(),
                        disks.stream().filter(disk -> disk.hung).map(disk -> disk.id).toList(),
                        suspects.stream().sorted().toList(),
                        damaged);
        List<ServerReport.Unreached> unreached =
                all.stream()
                        .filter(other -> other.firewalled && !firewalled)
                        .map(other ->
                                new ServerReport.Unreached(
                                        other.id, other.nonce, Duration.ofMinutes(1), "timed out"))
                        .toList();
        return new Query.Heartbeat(
                id,
                nonce,
                new ServerReport(
                        "1",
                        unreached,
                        space,
                        List.of(),
                        List.of(),
                        ServerReport.LEVEL,
                        keys,
                        outdated ? load : load.withDeviceChecks(checks).withProbes(probes(all))));
    }

    private ProbeReport probes(Collection<FakeServer> all) {
        return new ProbeReport(
                all.stream()
                        .filter(other -> other.up && !other.id.equals(id))
                        .map(other ->
                                new ProbeReport.Link(
                                        other.id,
                                        other.nonce,
                                        1,
                                        0,
                                        smallMtuWith.contains(other.id.name()) ? 1 : 0,
                                        0,
                                        0,
                                        0))
                        .toList(),
                Collections.nCopies(ProbeWindows.KEPT, starved ? 50_000 : 100),
                0,
                0);
    }

    List<DeviceId> devices() {
        return disks.stream().map(disk -> disk.id).toList();
    }
}
