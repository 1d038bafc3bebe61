package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.balance.Balancer;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.Schema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * A catalog with a leader's repairs and balancer, and models of the coordinators and of thinly
 * provisioned devices. One step is a second. Like real servers, the models copy gradually, free a
 * removed mirror late, and report a step behind.
 *
 * <p>Server n has the devices 10n, 10n + 1 and so on. A healthy mirror may retire only if enough
 * other servers have a copy.
 */
final class ThinCluster extends CatalogFixture {

    static final long MIB = 1 << 20;
    static final long EXTENT = 1L << 30;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final int COPY_STEPS = 3;

    /**
     * A server drops a removed mirror after this many steps, and frees its space after two more.
     */
    private static final int DROP_STEPS = 5;

    private long nowNanos;
    private Repairs repairs = new Repairs();
    private Balancer balancer = new Balancer();

    private final Map<DeviceId, Map<MirrorId, Long>> stored = new LinkedHashMap<>();
    private final Map<ExtentId, Long> data = new HashMap<>();
    private final Map<MirrorId, Integer> removedFor = new HashMap<>();
    private final Map<ServerId, ServerReport> next = new HashMap<>();
    private final Map<ServerId, ServerReport> reports = new HashMap<>();

    /** The bytes on a device that belong to no mirror. */
    final Map<DeviceId, Long> foreign = new HashMap<>();

    /** What each server reports of its work that needs space. */
    final Map<ServerId, SpaceDemand> demands = new HashMap<>();

    /** The moves that the balancer has started. */
    final List<Command.MoveMirrors> started = new ArrayList<>();

    /** The attached clients. */
    final List<AttachedClient> clients = new ArrayList<>();

    long copiedBytes;
    boolean copying = true;
    private int sampleSize = Integer.MAX_VALUE;

    ThinCluster() {
        now = 1;
    }

    /** Adds a server with devices of these sizes in MiB. */
    void add(int n, String zone, long... mebibytes) {
        add(n, zone, Optional.empty(), mebibytes);
    }

    void add(int n, String zone, Optional<DeviceClass> deviceClass, long... mebibytes) {
        List<Command.OfferedDevice> devices = new ArrayList<>();
        for (int i = 0; i < mebibytes.length; i++) {
            devices.add(
                    new Command.OfferedDevice(
                            device(10 * n + i), "/disk/" + i, mebibytes[i] * MIB));
        }
        Command.RegisterServer local = Cluster.register(n, 1, zone, Cluster.GIB);
        Command.RegisterServer usual =
                Copy.of(Command.RegisterServer.class, local)
                        .with(
                                Command.RegisterServer::nbdAddress,
                                new HostPort("198.51.100." + n, 10809))
                        .build();
        assertInstanceOf(Answer.Registered.class, catalog.submit(Cluster.offering(usual, devices)));
        for (Command.OfferedDevice offered : devices) {
            tables.put(
                    Schema.DEVICES,
                    offered.id(),
                    tables.devices().get(offered.id()).orElseThrow().withDeviceClass(deviceClass));
        }
        report();
        report();
    }

    /** Creates a volume whose extents hold the supplied numbers of MiB. */
    VolumeRow create(String name, int extents, VolumePolicy policy, LongSupplier mebibytes) {
        VolumeView view =
                view(catalog.submit(createVolume(name, extents * EXTENT, EXTENT, policy)));
        ServerId holder = location(view.extents().getFirst().mirrors().getFirst()).server();
        assertInstanceOf(
                Answer.LeaseGranted.class,
                catalog.submit(
                        new Command.AcquireLease(
                                view.volume().id(), new Holder(holder, 1), false)));
        view.extents().forEach(row -> write(row.id(), mebibytes.getAsLong()));
        report();
        report();
        return view.volume();
    }

    /** Adds data to an extent's in-sync mirrors. */
    void write(ExtentId extent, long mebibytes) {
        long bytes = data.merge(extent, mebibytes * MIB, Long::sum);
        row(extent).inSync().forEach(mirror -> mirrorsOn(deviceOf(mirror)).put(mirror, bytes));
    }

    DeviceId deviceOf(MirrorId mirror) {
        return location(mirror).device();
    }

    Set<DeviceId> devicesOf(ExtentId extent) {
        return row(extent).mirrors().stream().map(this::deviceOf).collect(Collectors.toSet());
    }

    MirrorId mirrorOn(ExtentId extent, int device) {
        return row(extent).mirrors().stream()
                .filter(m -> deviceOf(m).equals(device(device)))
                .findFirst()
                .orElseThrow();
    }

    private Map<MirrorId, Long> mirrorsOn(DeviceId device) {
        return stored.computeIfAbsent(device, _ -> new LinkedHashMap<>());
    }

    long used(DeviceId device) {
        return foreign.getOrDefault(device, 0L)
                + mirrorsOn(device).values().stream().mapToLong(Long::longValue).sum();
    }

    double fill(DeviceRow device) {
        return (double) used(device.id()) / device.capacityBytes();
    }

    double spread() {
        var fills = tables.devices().rows().stream().mapToDouble(this::fill).summaryStatistics();
        return fills.getMax() - fills.getMin();
    }

    void changeLeader() {
        repairs = new Repairs();
        balancer = new Balancer();
    }

    /** Limits the reports to this many mirrors of each device. */
    void sampleSizes(int most) {
        sampleSize = most;
        report();
        report();
    }

    LeaderView leader() {
        return group().view();
    }

    private GroupState group() {
        return Cluster.group(reports, Map.of("peer", ClusterVersion.LATEST.level()));
    }

    Answer.Balance balance(boolean plan) {
        return (Answer.Balance) catalog.ask(new Query.ShowBalance(plan));
    }

    List<NewsKind> events() {
        return tables.news().rows().stream().map(NewsRow::kind).toList();
    }

    /** Runs until nothing has been in progress for 30 steps. */
    void settle() {
        for (int quiet = 0, steps = 0; quiet < 30; steps++) {
            assertTrue(steps < 5000, "mirrors keep moving");
            run(1);
            quiet =
                    tables.extents().rows().stream()
                                    .allMatch(row ->
                                            row.retiring().isEmpty()
                                                    && row.inSync().size() == row.mirrors().size())
                            ? quiet + 1
                            : 0;
        }
    }

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            step(SECOND);
        }
    }

    void step(long nanos) {
        nowNanos += nanos;
        now = 1 + nowNanos / 1_000_000;
        List<ExtentId> unsettled = new ArrayList<>();
        tables.unsettled().scan((id, _) -> unsettled.add(id));
        unsettled.forEach(this::coordinate);
        repairs.due(tables, group().observed(), nowNanos).forEach(this::done);
        for (Command move : balancer.due(tables, group().view(), nowNanos)) {
            done(move);
            started.add((Command.MoveMirrors) move);
        }
        stored.values()
                .forEach(mirrors ->
                        mirrors.keySet()
                                .removeIf(mirror ->
                                        tables.locations().get(mirror).isEmpty()
                                                && removedFor.merge(mirror, 1, Integer::sum)
                                                        > DROP_STEPS + 2));
        report();
    }

    /** Makes at most one change to an in-sync set, by the rules of a coordinator. */
    private void coordinate(ExtentId extent) {
        ExtentRow row = row(extent);
        VolumeRow volume = row(row.volume());
        if (!copying || row.inSync().stream().noneMatch(this::online)) {
            return;
        }
        boolean enough = row.staying() >= volume.policy().mirrors();
        for (MirrorId mirror : row.mirrors()) {
            boolean retired = enough && row.retiring().contains(mirror);
            if (row.inSync().contains(mirror) && (retired || !online(mirror))) {
                removeMember(mirror);
                assertTrue(
                        !online(mirror)
                                || Availability.copies(tables, row(extent).inSync().stream())
                                        >= volume.policy().mirrors(),
                        row(extent).toString());
                return;
            }
            if (!row.inSync().contains(mirror)
                    && !retired
                    && online(mirror)
                    && copy(mirror, data.getOrDefault(extent, 0L))) {
                addMember(mirror);
                return;
            }
        }
    }

    /**
     * Copies a part of a mirror if its device has the space, and returns whether it is complete.
     */
    private boolean copy(MirrorId mirror, long bytes) {
        DeviceId device = deviceOf(mirror);
        long has = mirrorsOn(device).getOrDefault(mirror, 0L);
        long more = Math.min(bytes - has, Math.ceilDiv(bytes, COPY_STEPS));
        if (used(device) + more > tables.devices().get(device).orElseThrow().capacityBytes()) {
            return false;
        }
        mirrorsOn(device).put(mirror, has + more);
        copiedBytes += more;
        return has + more == bytes;
    }

    private boolean online(MirrorId mirror) {
        return Availability.isOnline(tables, mirror);
    }

    private void report() {
        reports.clear();
        for (ServerRow server : tables.servers().rows()) {
            ServerReport last = next.put(server.id(), measure(server.id()));
            if (last != null && server.state() == ServerState.ALIVE) {
                reports.put(server.id(), last);
                catalog.ask(new Query.Heartbeat(server.id(), 1, last));
            }
        }
    }

    private ServerReport measure(ServerId server) {
        List<ServerReport.DeviceSpace> spaces = new ArrayList<>();
        List<ServerLoad.MirrorSize> sizes = new ArrayList<>();
        for (DeviceRow device : tables.devices().rows()) {
            if (device.server().equals(server)) {
                long used = used(device.id());
                int before = sizes.size();
                spaces.add(
                        new ServerReport.DeviceSpace(
                                device.id(), used, Math.max(0, device.capacityBytes() - used)));
                mirrorsOn(device.id())
                        .forEach((mirror, bytes) -> {
                            if (sizes.size() - before < sampleSize
                                    && bytes > 0
                                    && removedFor.getOrDefault(mirror, 0) < DROP_STEPS) {
                                sizes.add(new ServerLoad.MirrorSize(mirror, bytes));
                            }
                        });
            }
        }
        ServerReport report = new ServerReport("", List.of(), spaces);
        return report.withLevel(ServerReport.LEVEL)
                .withLoad(
                        ServerLoad.NONE
                                .withMirrors(sizes)
                                .withClients(
                                        clients.stream()
                                                .filter(one -> one.server().equals(server))
                                                .toList())
                                .withDemand(demands.getOrDefault(server, SpaceDemand.NONE)));
    }
}
