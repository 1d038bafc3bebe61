package io.ashlar.ops.scale;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.file.FileTree;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Benchmark steps that measure the metadata group. */
record GroupSteps(Processes processes, MetadataClient client) {
    private static final int CALLERS = 64;
    private static final Duration HEARTBEAT = Duration.ofMillis(400);

    /** Waits for the first answer, which can take longer than one call on a busy machine. */
    void awaitLeader() {
        Answers.retryWhileUnavailable(this::status);
    }

    Answer.Status status() {
        return (Answer.Status) client.ask(new Query.ShowStatus());
    }

    /**
     * Registers each device with a size of 1 PiB. Real devices that large would reserve disk space.
     */
    void overstateDevices() {
        Answer.Servers all = (Answer.Servers) client.ask(new Query.ListServers());
        for (ServerRow row : all.servers()) {
            if (row.id().name().startsWith("session-")) {
                continue;
            }
            List<Command.OfferedDevice> devices =
                    all.devices().stream()
                            .filter(device -> device.server().equals(row.id()))
                            .map(device ->
                                    new Command.OfferedDevice(device.id(), device.path(), 1L << 50))
                            .toList();
            client.submit(
                    new Command.RegisterServer(
                            row.id(),
                            row.identity(),
                            row.nonce(),
                            row.zone(),
                            row.peerAddress(),
                            row.nbdAddress(),
                            devices));
        }
    }

    static VolumeRow make(MetadataClient through, String name, long bytes) {
        Answer answer =
                through.submit(
                        new Command.CreateVolume(
                                UUID.randomUUID(), name, bytes, 0, new VolumePolicy(3, 1)));
        if (answer instanceof Answer.Volume made) {
            return made.view().volume();
        }
        throw new IllegalStateException(name + ": " + answer);
    }

    private List<RaftMetadataClient> connect(int count) {
        String group = processes.group();
        List<RaftMetadataClient> clients =
                Stream.generate(() -> RaftMetadataClient.connect(group)).limit(count).toList();
        clients.forEach(each -> each.ask(new Query.ShowStatus(true)));
        return clients;
    }

    void create(int volumes, int connections) {
        List<RaftMetadataClient> clients = connect(connections);
        long before = status().appliedIndex();
        AtomicInteger left = new AtomicInteger(volumes);
        IntConsumer caller =
                i -> {
                    while (left.getAndDecrement() > 0) {
                        make(clients.get(i % connections), "pvc-" + UUID.randomUUID(), 1 << 20);
                    }
                };
        double seconds = processes.measure(() -> Timing.atOnce(CALLERS, caller).join());
        System.out.printf(
                "  %.0f a second, %d log entries%n",
                volumes / seconds, status().appliedIndex() - before);
        clients.forEach(MetadataClient::close);
    }

    void rest(int seconds) {
        processes.measure(() -> Timing.pause(Duration.ofSeconds(seconds)));
        System.out.printf("  %s leads%n", status().leader());
    }

    void ask() {
        double[] times =
                IntStream.range(0, 11)
                        .mapToDouble(_ -> Timing.seconds(this::status))
                        .sorted()
                        .toArray();
        VolumePages pages = new VolumePages(query -> (Answer.Volumes) client.ask(query));
        double listed = Timing.seconds(() -> pages.each(true, VolumeSelection.ALL, _ -> true));
        System.out.printf(
                "  status %.1f ms; %d volumes listed in %.1f s%n",
                times[5] * 1e3, status().volumes(), listed);
    }

    void failover() {
        VolumeRow volume = make(client, "lease-" + UUID.randomUUID(), 1 << 20);
        ServerRow server =
                ((Answer.Servers) client.ask(new Query.ListServers())).servers().getFirst();
        Command acquire =
                new Command.AcquireLease(
                        volume.id(), new Holder(server.id(), server.nonce()), false);
        String leader = status().leader();
        processes.process(leader).destroyForcibly();
        long killed = System.nanoTime();
        Timing.until(() -> client.submit(acquire) instanceof Answer.LeaseGranted);
        System.out.printf("  a lease %.2f s after the leader was killed%n", Timing.since(killed));
        client.submit(new Command.DeleteVolume(volume.name(), true).permanently());
        System.out.printf(
                "  it serves %.1f s after its start%n",
                Timing.seconds(() -> processes.control("restart", leader)));
    }

    void install() throws IOException {
        String peer = status().leader().equals("metadata-1") ? "metadata-2" : "metadata-1";
        processes.control("restart", peer); // it takes a snapshot when it stops
        processes
                .logged(peer, "snapshot of the tables")
                .forEach(line -> System.out.println("  " + line));
        processes.control("kill", peer);
        Path data = processes.directory().resolve(peer).resolve("data");
        FileTree.delete(data);
        long began = System.nanoTime();
        processes.control("restart", peer);
        Timing.until(() -> !Files.exists(data.resolve("new")));
        System.out.printf(
                "  an empty peer is a member %.1f s after its start%n", Timing.since(began));
    }

    /**
     * Simulates servers that only send heartbeats. Kills the real ones, which would connect to
     * them.
     */
    void sessions(int count, int seconds) {
        processes.running().tailMap("server").values().forEach(ProcessHandle::destroyForcibly);
        Set<ServerId> known =
                ((Answer.Servers) client.ask(new Query.ListServers()))
                        .servers().stream().map(ServerRow::id).collect(Collectors.toSet());
        List<RaftMetadataClient> clients = connect(CALLERS);
        AtomicLong beats = new AtomicLong();
        AtomicBoolean over = new AtomicBoolean();
        int port = processes.nbd().getFirst().port();
        List<ServerId> servers =
                IntStream.range(0, count).mapToObj(i -> new ServerId("session-" + i)).toList();
        IntStream.range(0, count)
                .filter(i -> !known.contains(servers.get(i)))
                .forEach(i -> register(servers.get(i), i, port));
        long registered = System.nanoTime();
        IntConsumer sender =
                first -> {
                    while (!over.get()) {
                        long began = System.nanoTime();
                        for (int i = first; i < count; i += CALLERS) {
                            clients.get(first)
                                    .ask(
                                            new Query.Heartbeat(
                                                    servers.get(i), 1, MemoryCluster.CURRENT));
                            beats.incrementAndGet();
                        }
                        LockSupport.parkNanos(began + HEARTBEAT.toNanos() - System.nanoTime());
                    }
                };
        CompletableFuture<Void> beating = Timing.atOnce(CALLERS, sender);
        Timing.until(() -> status().serversAlive() == count);
        System.out.printf("  all are alive after %.1f s%n", Timing.since(registered));
        Timing.pause(Duration.ofSeconds(seconds)); // JIT warm-up
        long index = status().appliedIndex();
        beats.set(0);
        double took = Timing.seconds(() -> rest(seconds));
        System.out.printf(
                "  %.0f heartbeats a second; %d sessions ended or began%n",
                beats.get() / took, status().appliedIndex() - index);
        over.set(true);
        beating.join();
        clients.forEach(MetadataClient::close);
    }

    /**
     * Registers a simulated server with its own loopback address and one of this cluster's ports.
     */
    private void register(ServerId id, int number, int port) {
        UUID identity = new UUID(1, number);
        String host = "127.1.%d.%d".formatted(number / 250, 1 + number % 250);
        Answer answer =
                client.submit(
                        new Command.RegisterServer(
                                id,
                                identity,
                                1,
                                id.name(),
                                new HostPort(host, port),
                                new HostPort(host, port + 1),
                                List.of(
                                        new Command.OfferedDevice(
                                                new DeviceId(identity), "/none", 1L << 40))));
        if (answer instanceof Answer.Rejected) {
            throw new IllegalStateException(answer.toString());
        }
    }
}
