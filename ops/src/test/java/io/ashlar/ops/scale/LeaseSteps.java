package io.ashlar.ops.scale;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.snapshot.SnapshotCreation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/** Benchmark steps that measure where leases go, and the links between many servers. */
final class LeaseSteps {
    private static final int BLOCK = 4096;
    private static final int SHARDS = 64;
    private static final long EXTENT = 1 << 20;

    private final MetadataClient client;
    private final Processes processes;
    private final List<HostPort> servers;
    private final String prefix = "l" + System.currentTimeMillis() + "-";

    LeaseSteps(GroupSteps group) {
        this.client = group.client();
        this.processes = group.processes();
        this.servers = processes.nbd();
    }

    private VolumeView view(String name) {
        return client.ask(new Query.ShowVolume(name), Answer.Volume.class).view();
    }

    private String holder(String name) {
        return view(name)
                .volume()
                .lease()
                .holder()
                .map(holder -> holder.server().name())
                .orElse("none");
    }

    private static byte[] block(long value) {
        return ByteBuffer.allocate(BLOCK).putLong(value).array();
    }

    private static void verify(BulkConnection volume, long offset, long value) {
        if (!Arrays.equals(volume.read(offset, BLOCK), block(value))) {
            throw new IllegalStateException("a write was lost");
        }
    }

    /** Attaches volumes at the addresses that {@code ashlar attach} uses, and counts the leases. */
    void spread(int volumes) {
        List<ServerRow> rows = client.ask(new Query.ListServers(), Answer.Servers.class).servers();
        Queue<BulkConnection> attached = new ConcurrentLinkedQueue<>();
        Timing.atOnce(
                        10,
                        caller -> {
                            for (int i = caller; i < volumes; i += 10) {
                                GroupSteps.make(client, prefix + i, EXTENT);
                                attached.add(
                                        BulkConnection.attach(
                                                NbdConnector.PLAIN,
                                                Addresses.of(view(prefix + i), rows).getFirst(),
                                                prefix + i));
                            }
                        })
                .join();
        Map<String, Integer> leases = new TreeMap<>();
        IntStream.range(0, volumes).forEach(i -> leases.merge(holder(prefix + i), 1, Integer::sum));
        System.out.println("  leases: " + leases);
        attached.forEach(BulkConnection::close);
    }

    /** Moves a client from server to server as a live migration does, and waits for its lease. */
    void migrate(int times) {
        String name = prefix + "migrating";
        GroupSteps.make(client, name, EXTENT);
        BulkConnection volume = BulkConnection.attach(NbdConnector.PLAIN, servers.getFirst(), name);
        for (int i = 1; i <= times; i++) {
            int to = i % servers.size();
            BulkConnection destination =
                    BulkConnection.attach(NbdConnector.PLAIN, servers.get(to), name);
            volume.close();
            volume = destination;
            awaitLease(name, destination, "server-" + (to + 1));
        }
        volume.close();
    }

    private void awaitLease(String name, BulkConnection volume, String server) {
        CompletableFuture<Double> followed =
                CompletableFuture.supplyAsync(() ->
                        Timing.seconds(() -> Timing.until(() -> holder(name).equals(server))));
        double before = 0;
        double around = 0;
        long began = System.nanoTime();
        for (long value = 1;
                !followed.isDone() || Timing.since(began) < followed.join() + 2;
                value++) {
            long written = value;
            double seconds =
                    Math.max(
                            Timing.seconds(() -> volume.write(0, block(written))),
                            Timing.seconds(() -> verify(volume, 0, written)));
            if (Timing.since(began) < 29) {
                before = Math.max(before, seconds);
            } else {
                around = Math.max(around, seconds);
            }
            Timing.pause(Duration.ofMillis(2));
        }
        System.out.printf(
                "  followed to %s after %.1f s; longest request %.3f s, and %.3f s in the first 29 s%n",
                server, followed.join(), around, before);
    }

    /**
     * Links every shard of every server to all other servers. Each shard has one volume with
     * mirrors on all servers, and every server reads its snapshot. Then waits until the links have
     * closed, and uses them again.
     */
    void links() {
        List<String> names =
                IntStream.range(0, SHARDS).mapToObj(i -> prefix + "linked-" + i).toList();
        List<List<Long>> offsets = names.stream().map(this::createOnAllServers).toList();
        Timing.atOnce(
                        4,
                        caller -> {
                            for (int i = caller; i < SHARDS; i += 4) {
                                writeAndSnapshot(
                                        names.get(i),
                                        servers.get(i % servers.size()),
                                        offsets.get(i));
                            }
                        })
                .join();
        Queue<BulkConnection> readers = new ConcurrentLinkedQueue<>();
        double seconds =
                Timing.seconds(() ->
                        servers.forEach(server ->
                                Timing.atOnce(
                                                4,
                                                caller -> {
                                                    for (int i = caller; i < SHARDS; i += 4) {
                                                        BulkConnection snapshot =
                                                                attach(server, names.get(i) + "@s");
                                                        readers.add(snapshot);
                                                        offsets.get(i)
                                                                .forEach(offset ->
                                                                        verify(
                                                                                snapshot,
                                                                                offset,
                                                                                offset + 1));
                                                    }
                                                })
                                        .join()));
        long all = (long) servers.size() * (servers.size() - 1) * SHARDS;
        Timing.until(() -> {
            Timing.pause(Duration.ofSeconds(5)); // reading all servers' metrics takes CPU time too
            long up = total("ashlar_peer_links");
            System.out.printf("  %d of %d links are up%n", up, all);
            return up == all;
        });
        System.out.printf("  %d links are up after %.1f s%n", all, seconds);
        processes.measure(() -> Timing.pause(Duration.ofSeconds(5)));
        System.out.printf(
                "  %d refused at the limit, %d timed out%n",
                total("ashlar_net_links_over_limit_total"), total("ashlar_net_links_silent"));
        readers.forEach(BulkConnection::close);
    }

    /**
     * After {@link #links}: waits until all links have closed, and reads through each server again.
     */
    void unlink() {
        Timing.pause(Duration.ofSeconds(30));
        System.out.printf(
                "  all links have closed after %.1f s%n",
                30
                        + Timing.seconds(
                                () -> Timing.until(() -> total("ashlar_peer_links_wanted") == 0)));
        long removed = total("ashlar_coordinator_members_removed_total");
        for (int i = 0; i < servers.size(); i++) {
            try (BulkConnection volume = attach(servers.get(i), prefix + "linked-" + i)) {
                verify(volume, 0, 1);
                volume.write(0, block(1));
            }
        }
        System.out.printf(
                "  %d mirrors left an in-sync set when the links reopened%n",
                total("ashlar_coordinator_members_removed_total") - removed);
    }

    /**
     * Grows a new volume until every server has a mirror of it. Returns the offsets of extents that
     * together are on all servers.
     */
    private List<Long> createOnAllServers(String name) {
        VolumeView view =
                client.submit(
                                new Command.CreateVolume(
                                        UUID.randomUUID(),
                                        name,
                                        EXTENT * Math.ceilDiv(servers.size(), 3),
                                        EXTENT,
                                        new VolumePolicy(3, 1)),
                                Answer.Volume.class)
                        .view();
        while (view.servers().size() < servers.size()) {
            client.submit(
                    new Command.GrowVolume(view.volume().id(), view.volume().sizeBytes() + EXTENT),
                    Answer.Volume.class);
            view = view(name);
        }
        Set<ServerId> covered = new HashSet<>();
        List<Long> offsets = new ArrayList<>();
        for (int i = 0; i < view.extents().size(); i++) {
            int known = covered.size();
            for (MirrorId mirror : view.extents().get(i).mirrors()) {
                covered.add(Objects.requireNonNull(view.locations().get(mirror)).server());
            }
            if (covered.size() > known) {
                offsets.add(i * EXTENT);
            }
        }
        return offsets;
    }

    private void writeAndSnapshot(String name, HostPort server, List<Long> offsets) {
        try (BulkConnection volume = attach(server, name)) {
            offsets.forEach(offset -> volume.write(offset, block(offset + 1)));
            new SnapshotCreation(client, Duration.ofMinutes(1))
                    .run(List.of(new SnapshotName(name, "s")));
        }
    }

    /** Retries as real clients do: with 20 servers on one machine, an attach can time out. */
    private static BulkConnection attach(HostPort server, String name) {
        for (int attempt = 1; ; attempt++) {
            try {
                return BulkConnection.attach(NbdConnector.PLAIN, server, name);
            } catch (StorageException e) {
                if (attempt == 5) {
                    throw e;
                }
                System.out.println("  retrying: " + e.getMessage());
            }
        }
    }

    private long total(String metric) {
        Timing.pause(Duration.ofSeconds(1)); // servers sample their shards once a second
        return Math.round(
                processes.serverMetrics().stream()
                        .mapToDouble(endpoint -> Processes.samples(endpoint, metric).sum())
                        .sum());
    }
}
