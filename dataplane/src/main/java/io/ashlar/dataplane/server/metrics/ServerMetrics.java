package io.ashlar.dataplane.server.metrics;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.metrics.Instances;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.lease.VolumeReading;
import io.ashlar.dataplane.nbd.ClientTotals;
import io.ashlar.dataplane.shard.LoopReading;
import io.ashlar.dataplane.shard.PeerReading;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.shard.ShardReading;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.DeviceGrowth;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.UnreadableRange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Publishes the metrics of this server's volumes, links, devices and event loops. A periodic task
 * polls the loops and devices once a second, so a metrics scrape never waits for them.
 */
public final class ServerMetrics {

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    private final LoopPoller<ShardReading> loops;
    private final Metrics metrics;
    private final Supplier<Map<String, ClientTotals>> clients;
    private final VolumeRates rates = new VolumeRates();
    private final List<DeviceMonitor> devices = new CopyOnWriteArrayList<>();
    private final Instances<VolumeReading> volumes;
    private final Instances<PeerReading> peers;
    private volatile List<ServerLoad.MirrorSize> mirrorSizes = List.of();
    private volatile List<UnreadableRange> unreadable = List.of();

    public ServerMetrics(
            Metrics metrics, List<Shard> shards, Supplier<Map<String, ClientTotals>> clients) {
        this.clients = clients;
        this.metrics = metrics;
        this.loops =
                new LoopPoller<>(
                        () ->
                                shards.stream()
                                        .map(shard ->
                                                CompletableFuture.supplyAsync(
                                                        shard::reading, shard.loop()))
                                        .toList(),
                        POLL_TIMEOUT);
        this.volumes = new Instances<>(metrics, "volume", VolumeReading.class);
        this.peers = new Instances<>(metrics, "peer", PeerReading.class);
        for (int i = 0; i < shards.size(); i++) {
            metrics.show("loop", Integer.toString(i), LoopReading.class, shards.get(i)::delay);
        }
    }

    /** Publishes the metrics of another device. */
    public void add(DeviceMonitor device) {
        devices.add(device);
        metrics.show("device", device.name(), DeviceReading.class, device::reading);
    }

    /** Returns the current I/O and resync rates of the busiest volumes. */
    public List<ServerReport.VolumeUse> use() {
        return rates.now();
    }

    /** Returns the used and free space of each device. */
    public List<ServerReport.DeviceSpace> space() {
        return devices.stream().flatMap(device -> device.space().stream()).toList();
    }

    /** Returns the rate at which each device fills, where it is known. */
    public List<DeviceGrowth> growth() {
        return devices.stream().flatMap(device -> device.growth().stream()).toList();
    }

    /** Returns the devices that have stopped answering. */
    public List<DeviceId> hung() {
        return devices.stream().flatMap(device -> device.hung().stream()).toList();
    }

    /** Returns the latency of each device that has completed a request since the previous call. */
    public List<ServerLoad.DeviceLatency> takeLatencies() {
        return devices.stream()
                .map(DeviceMonitor::takeLatency)
                .filter(latency -> latency.reads() + latency.writes() > 0)
                .toList();
    }

    /** Returns the sizes of a bounded number of mirrors, for the balancer. */
    public List<ServerLoad.MirrorSize> mirrorSizes() {
        return mirrorSizes;
    }

    /** Returns a bounded number of the ranges that keep copies from finishing. */
    public List<UnreadableRange> unreadable() {
        return unreadable;
    }

    /**
     * Returns a bounded number of the pages with known bad blocks, an equal share for each mirror.
     */
    public List<DamagedPage> damaged() {
        Map<MirrorId, List<DamagedPage>> byMirror =
                devices.stream()
                        .flatMap(device -> device.damaged().stream())
                        .collect(
                                Collectors.groupingBy(
                                        DamagedPage::mirror, TreeMap::new, Collectors.toList()));
        return byMirror.values().stream()
                .flatMap(pages ->
                        pages.stream()
                                .limit(Math.max(1, DamagedPage.MAX_REPORTED / byMirror.size())))
                .limit(DamagedPage.MAX_REPORTED)
                .toList();
    }

    /** Polls the devices and the event loops. */
    public void poll(Set<DeviceId> slow) {
        devices.forEach(device -> device.poll(slow));
        int each =
                Math.min(
                        MirrorSample.MAX_MIRRORS,
                        ServerLoad.MAX_MIRRORS / Math.max(1, devices.size()));
        mirrorSizes =
                devices.stream().flatMap(device -> device.sampleMirrors(each).stream()).toList();
        loops.read().ifPresent(this::show);
    }

    private void show(List<ShardReading> readings) {
        Map<String, VolumeReading> coordinated = new HashMap<>();
        Map<String, PeerReading> needed = new HashMap<>();
        for (ShardReading now : readings) {
            coordinated.putAll(now.volumes());
            now.peers()
                    .forEach((peer, state) -> needed.merge(peer.name(), state, PeerReading::and));
        }
        volumes.update(coordinated);
        unreadable =
                readings.stream()
                        .flatMap(now -> now.unreadable().stream())
                        .limit(ServerLoad.MAX_UNREADABLE)
                        .toList();
        Map<String, Long> left = new HashMap<>();
        coordinated.forEach((volume, reading) -> left.put(volume, reading.resyncLeftBytes()));
        rates.poll(clients.get(), left, System.nanoTime());
        peers.update(needed);
    }
}
