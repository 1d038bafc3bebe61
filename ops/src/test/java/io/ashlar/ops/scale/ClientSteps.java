package io.ashlar.ops.scale;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.attach.NbdConnector;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;

/** Benchmark steps that measure servers with many clients or with a large volume. */
final class ClientSteps {
    private static final long EXTENT = 16L << 30;
    private static final int BLOCK = 4096;

    private final GroupSteps group;
    private final Processes processes;
    private final List<HostPort> servers;
    private final String prefix = "v" + System.currentTimeMillis() + "-";
    private final Map<Integer, BulkConnection> clients = new ConcurrentHashMap<>();

    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

    /** The value that each client wrote last. */
    private final Map<Integer, Long> written = new ConcurrentHashMap<>();

    /** The number of servers across which the clients are spread. */
    private int spread = 1;

    ClientSteps(GroupSteps group) {
        this.group = group;
        this.processes = group.processes();
        this.servers = processes.nbd();
    }

    private void connect(int number, int server) {
        Timing.until(() -> connected(number, server));
    }

    private boolean connected(int number, int server) {
        try {
            clients.put(
                    number,
                    BulkConnection.attach(
                            NbdConnector.PLAIN, servers.get(server), prefix + number));
            return true;
        } catch (StorageException e) {
            failures.merge(
                    String.valueOf(e.getMessage()).replaceAll("^\\S+ |'[^']*'", ""),
                    1,
                    Integer::sum);
            return false;
        }
    }

    private void tellFailures() {
        System.out.println("  attempts that failed: " + failures);
        failures.clear();
    }

    /**
     * Creates volumes and attaches their clients round-robin to the first {@code among} servers.
     */
    void attach(int volumes, int extents, int among) {
        spread = among;
        Timing.atOnce(volumes, i -> GroupSteps.make(group.client(), prefix + i, extents * EXTENT))
                .join();
        IntConsumer client =
                i -> {
                    connect(i, i % spread);
                    use(i);
                };
        System.out.printf(
                "  all have written after %.1f s%n",
                processes.measure(() -> Timing.atOnce(volumes, client).join()));
        tellFailures();
    }

    /** Verifies a client's last write, and writes the next value. */
    private void use(int number) {
        BulkConnection client = Objects.requireNonNull(clients.get(number));
        long last = written.getOrDefault(number, 0L);
        if (ByteBuffer.wrap(client.read(0, BLOCK)).getLong() != last) {
            throw new IllegalStateException(prefix + number + " has lost a write");
        }
        client.write(0, ByteBuffer.allocate(BLOCK).putLong(last + 1).array());
        written.put(number, last + 1);
    }

    /** Starts a load that depends on the metadata group. */
    Load load() {
        if (clients.isEmpty()) {
            throw new IllegalStateException("the step attach must come first");
        }
        return new Load();
    }

    /**
     * A background load. Each attached client reads and writes every ten seconds, and must not
     * fail. Another 5% of clients attach, write and detach at the same interval; they need new
     * leases, and may fail.
     */
    final class Load implements AutoCloseable {
        private static final Duration INTERVAL = Duration.ofSeconds(10);

        private final int attached = clients.size();
        private final int all = attached + Math.ceilDiv(attached, 20);
        private final long began = System.nanoTime();
        private final Map<Integer, Long> servedAt = new ConcurrentHashMap<>();
        private final CompletableFuture<Void> running;
        private volatile boolean over;

        private Load() {
            Timing.atOnce(
                            all - attached,
                            i -> GroupSteps.make(group.client(), prefix + (attached + i), EXTENT))
                    .join();
            running = Timing.atOnce(all, this::run);
        }

        private void run(int number) {
            Timing.pause(INTERVAL.multipliedBy(number % 100).dividedBy(100));
            while (!over) {
                if (number < attached) {
                    use(number);
                    servedAt.put(number, System.nanoTime());
                    Timing.pause(INTERVAL);
                } else if (connected(number, number % spread)) {
                    use(number);
                    Objects.requireNonNull(clients.remove(number)).close();
                    servedAt.put(number, System.nanoTime());
                    Timing.pause(INTERVAL);
                } else {
                    Timing.pause(Duration.ofMillis(250));
                }
            }
        }

        long began() {
            return began;
        }

        boolean allServedSince(long nanos) {
            return servedAt.values().stream().filter(at -> at - nanos > 0).count() == all;
        }

        /** Stops the load, and rethrows the exception of any client that failed. */
        @Override
        public void close() {
            over = true;
            running.join();
            tellFailures();
        }
    }

    /** Kills server-1, and reattaches its clients to the other servers. */
    void kill() {
        processes.process("server-1").destroyForcibly();
        long killed = System.nanoTime();
        CompletableFuture<Double> served =
                Timing.atOnce(
                                clients.size(),
                                i -> {
                                    if (i % spread == 0) {
                                        Objects.requireNonNull(clients.remove(i)).close();
                                        connect(i, 1 + i % 2);
                                    }
                                    use(i);
                                })
                        .thenApply(_ -> Timing.since(killed));
        Timing.until(() -> group.status().volumesDegraded() >= written.size());
        System.out.printf("  all are listed as degraded after %.1f s%n", Timing.since(killed));
        System.out.printf("  all have written after %.1f s%n", served.join());
        tellFailures();
    }

    /** Restarts the killed server, and measures the resync. */
    void back() {
        processes.control("restart", "server-1");
        group.overstateDevices();
        System.out.printf(
                "  in sync again after %.1f s%n",
                processes.measure(() -> Timing.until(() -> group.status().volumesDegraded() == 0)));
    }

    /** Drains server-1 while each client reads and writes every two seconds. */
    void drain() {
        ServerId server = new ServerId("server-1");
        long leases = held(server);
        AtomicBoolean over = new AtomicBoolean();
        Queue<Double> stalls = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> load =
                Timing.atOnce(
                        clients.size(),
                        i -> {
                            Timing.pause(Duration.ofSeconds(2L * i).dividedBy(clients.size()));
                            do {
                                stalls.add(Timing.seconds(() -> use(i)));
                                Timing.pause(Duration.ofSeconds(2));
                            } while (!over.get());
                        });
        group.client().submit(new Command.DrainServer(server, true));
        double seconds = Timing.seconds(() -> Timing.until(() -> held(server) == 0));
        over.set(true);
        load.join();
        group.client().submit(new Command.DrainServer(server, false));
        System.out.printf(
                "  %d leases moved in %.1f s; longest stall %.2f s%n",
                leases, seconds, Collections.max(stalls));
    }

    private long held(ServerId server) {
        return new VolumePages(query -> (Answer.Volumes) group.client().ask(query))
                .all(false, new VolumeSelection(prefix, Optional.empty(), "", 0)).volumes().stream()
                        .flatMap(volume -> volume.lease().holder().stream())
                        .filter(holder -> holder.server().equals(server))
                        .count();
    }

    /** Measures operations on a sparse volume that contains 100 scattered blocks. */
    void thin(int gib) {
        String name = prefix + "thin-" + gib;
        long bytes = (long) gib << 30;
        GroupSteps.make(group.client(), name, bytes);
        byte[] block = ByteBuffer.allocate(BLOCK).putLong(1).array();
        long began = System.nanoTime();
        try (BulkClient client = open(0, name)) {
            System.out.printf("  attached in %.2f s%n", Timing.since(began));
            for (int i = 0; i < 100; i++) {
                client.write(bytes / BLOCK / 100 * i * BLOCK, block, 0, BLOCK);
            }
            client.flush();
            System.out.printf("  block status in %.2f s%n", processes.measure(() -> map(client)));
            processes.process("server-1").destroyForcibly();
            began = System.nanoTime();
        }
        try (BulkClient client = open(1, name)) {
            client.write(0, block, 0, BLOCK);
            System.out.printf("  taken over %.2f s after a kill%n", Timing.since(began));
        }
        back();
        System.out.printf(
                "  deleted in %.2f s%n",
                Timing.seconds(() ->
                        group.client().submit(new Command.DeleteVolume(name, true).permanently())));
    }

    private BulkClient open(int server, String name) {
        return BulkClient.attach(
                new BulkExport(
                        List.of(servers.get(server)),
                        name,
                        Optional.empty(),
                        () -> {},
                        BulkExport.TIMEOUT),
                List.of("base:allocation"));
    }

    private static void map(BulkClient client) {
        int requests = 0;
        for (long at = 0; at < client.bytes(); requests++) {
            int length = (int) Math.min((2L << 30) - BLOCK, client.bytes() - at);
            at +=
                    client.status(at, length).getFirst().stream()
                            .mapToLong(BulkClient.Run::length)
                            .sum();
        }
        System.out.printf("  %d requests%n", requests);
    }
}
