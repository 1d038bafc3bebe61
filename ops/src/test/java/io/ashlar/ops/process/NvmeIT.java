package io.ashlar.ops.process;

import static io.ashlar.ops.nvmeclient.AnaState.NON_OPTIMIZED;
import static io.ashlar.ops.nvmeclient.AnaState.OPTIMIZED;
import static io.ashlar.ops.nvmeclient.Status.SUCCESS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.health.TopReport;
import io.ashlar.ops.nvmeclient.AnaState;
import io.ashlar.ops.nvmeclient.CommandException;
import io.ashlar.ops.nvmeclient.Controller;
import io.ashlar.ops.nvmeclient.DiscoveryEntry;
import io.ashlar.ops.nvmeclient.HostOptions;
import io.ashlar.ops.nvmeclient.Initiator;
import io.ashlar.ops.nvmeclient.Status;
import io.ashlar.ops.volume.VolumeHandover;
import io.ashlar.ops.volume.VolumeReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/**
 * Uses volumes over NVMe/TCP with the Java initiator. All tests share one cluster, and each has its
 * own volume. Those that kill servers or fill devices run last.
 */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NvmeIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int BLOCK = BlockHistory.BLOCK_BYTES;
    private static final int MIB = 1 << 20;
    private static final int DEVICE_BYTES = 128 * MIB;
    private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");

    private static final Status WRITE_PROTECTED = new Status(0x020, true);
    private static final Status CAPACITY_EXCEEDED = new Status(0x081, true);
    private static final Status INVALID_HOST = new Status(0x184, true);
    private static final Status WRITE_FAULT = new Status(0x280, true);

    private final LocalCluster cluster =
            LocalCluster.startPlain("NvmeIT", "--nvme", "--device-bytes=" + DEVICE_BYTES);

    @AfterAll
    void stopCluster() {
        cluster.close();
    }

    @Test
    void discoveredPathsAllShowTheSameData() {
        cluster.createVolume("same", "4MiB");
        JsonNode published = publish("same", "--host", nqn("same"));
        String subsystem = published.get("subsystem").asString();
        try (Initiator plain = new Initiator(options("same"));
                Initiator checking = new Initiator(options("same").withDigests())) {
            Set<DiscoveryEntry> expected =
                    SERVERS.stream()
                            .map(server -> new DiscoveryEntry(subsystem, cluster.nvme(server)))
                            .collect(Collectors.toSet());
            List<Controller> paths = new ArrayList<>();
            for (String server : SERVERS) {
                HostPort address = cluster.nvme(server);
                assertEquals(expected, Set.copyOf(DiscoveryEntry.discover(checking, address)));
                paths.add(plain.connect(address, subsystem));
                paths.add(checking.connect(address, subsystem));
            }
            assertEquals(paths.size(), paths.stream().map(Controller::id).distinct().count());
            byte[] model = new byte[4 * MIB];
            for (Controller path : paths) {
                assertEquals(published.get("uuid").asString(), path.namespace().uuid().toString());
                assertEquals(model.length, path.namespace().bytes());
                changeWithEveryCommand(path, model);
                paths.forEach(reader -> assertArrayEquals(model, readAll(reader)));
            }
        }
    }

    @Test
    void theClusterKnowsThePathsOfAHostAndKeepsItsLastOne() {
        String subsystem = create("paths");
        awaitPaths("disconnected", 0);
        try (Initiator host = new Initiator(options("paths"))) {
            host.connect(cluster.nvme("server-1"), subsystem);
            awaitPaths("degraded", 1);
            for (String refusal :
                    List.of(
                            cluster.ashlarFails("server", "maintenance", "enter", "server-1"),
                            cluster.ashlarFails("server", "drain", "server-1"))) {
                assertTrue(
                        refusal.contains("last path of NVMe host " + nqn("paths") + " to 'paths'"),
                        refusal);
            }
            host.connect(cluster.nvme("server-2"), subsystem);
            host.connect(cluster.nvme("server-3"), subsystem);
            awaitPaths("healthy", 3);
            cluster.ashlar("server", "maintenance", "enter", "server-1");
            cluster.ashlar("server", "maintenance", "exit", "server-1", "--no-wait");
        }
        awaitPaths("disconnected", 0);
    }

    private void awaitPaths(String state, int live) {
        Await.until(
                "the host is %s with %d paths".formatted(state, live),
                LIMIT,
                () ->
                        cluster.ashlarJson("-o", "json", "volume", "show", "paths")
                                .at("/hostPaths/0"),
                host ->
                        host.get("state").asString().equals(state)
                                && Collections.frequency(
                                                host.get("paths").findValuesAsString("state"),
                                                "live")
                                        == live);
    }

    private static void changeWithEveryCommand(Controller path, byte[] model) {
        Random random = new Random(path.id());
        List<CompletableFuture<Status>> commands = new ArrayList<>();
        // More writes than the queue has entries. The last three need an R2T.
        int offset = 0;
        for (int length :
                IntStream.concat(
                                IntStream.range(0, 200).map(i -> 512 * (1 + i % 16)),
                                IntStream.of(16 << 10, (16 << 10) + 512, MIB - 512, MIB))
                        .toArray()) {
            byte[] data = new byte[length];
            random.nextBytes(data);
            System.arraycopy(data, 0, model, offset, length);
            commands.add(path.write(offset, data, random.nextInt(50) == 0));
            offset += length;
        }
        commands.forEach(command -> assertEquals(SUCCESS, command.join()));
        assertEquals(SUCCESS, path.writeZeroes(512, 2 * BLOCK, false).join());
        Arrays.fill(model, 512, 512 + 2 * BLOCK, (byte) 0);
        assertEquals(SUCCESS, path.writeZeroes(MIB, BLOCK, true).join());
        Arrays.fill(model, MIB, MIB + BLOCK, (byte) 0);
        assertEquals(SUCCESS, path.deallocate(2 * MIB - 512, 3 * BLOCK).join());
        Arrays.fill(model, 2 * MIB - 512, 2 * MIB - 512 + 3 * BLOCK, (byte) 0);
        assertEquals(SUCCESS, path.flush().join());
    }

    private static byte[] readAll(Controller path) {
        byte[] all = new byte[Math.toIntExact(path.namespace().bytes())];
        byte[] part = new byte[MIB];
        for (int offset = 0; offset < all.length; offset += MIB) {
            assertEquals(SUCCESS, path.read(offset, part).join());
            System.arraycopy(part, 0, all, offset, MIB);
        }
        return all;
    }

    @Test
    void theOneOptimizedPathFollowsAHandover() {
        try (MultipathHost host = connectAll("moved", create("moved"))) {
            host.write(0, block(1));
            awaitStates(host, OPTIMIZED, NON_OPTIMIZED, NON_OPTIMIZED);

            cluster.ashlar("volume", "handover", "moved", "--to", "server-3");

            awaitStates(host, NON_OPTIMIZED, NON_OPTIMIZED, OPTIMIZED);
            host.write(BLOCK, block(2));
            assertArrayEquals(block(1), host.read(0, BLOCK));
            assertTrue(host.paths().stream().allMatch(Controller::live));
        }
    }

    /** The first server to which the host connects becomes the coordinator. */
    @ParameterizedTest
    @CsvSource({"true, true", "false, true", "false, false"})
    void aLateWriteDoesNotOverwriteANewerOne(boolean atCoordinator, boolean hasClaim)
            throws IOException {
        String volume = "late-" + atCoordinator + "-" + hasClaim;
        try (HoldingRelay relay = new HoldingRelay(cluster.nvme("server-1"));
                MultipathHost host = new MultipathHost(options(volume), create(volume))) {
            List<HostPort> addresses = List.of(relay.address(), cluster.nvme("server-2"));
            (atCoordinator ? addresses : addresses.reversed()).forEach(host::connect);
            Controller delayed = host.paths().get(atCoordinator ? 0 : 1);
            Controller direct = host.paths().get(atCoordinator ? 1 : 0);
            assertEquals(
                    SUCCESS,
                    host.executeFrom(
                            hasClaim ? delayed : direct, path -> path.write(0, block(1), false)));

            assertArrayEquals(block(3), afterLateWrite(relay, delayed, host));

            host.write(0, block(4));
            assertArrayEquals(block(4), host.read(0, BLOCK));
        }
    }

    @Test
    void aLateWriteIsFencedIfEachPathHasAnotherHostId() throws IOException {
        String subsystem = create("unstable");
        try (HoldingRelay relay = new HoldingRelay(cluster.nvme("server-1"));
                MultipathHost first = new MultipathHost(options("unstable"), subsystem);
                MultipathHost second = new MultipathHost(options("unstable"), subsystem)) {
            Controller delayed = first.connect(relay.address());
            second.connect(cluster.nvme("server-2"));
            first.write(0, block(1));

            assertArrayEquals(block(3), afterLateWrite(relay, delayed, second));
        }
    }

    /** Shows that the relay does deliver a late write: claims order only the paths of one host. */
    @Test
    void aLateWriteOfAnotherHostTakesEffect() throws IOException {
        String subsystem = create("unfenced");
        submit(new Command.PublishVolume("unfenced", nqn("other"), false, /* shared= */ true));
        try (HoldingRelay relay = new HoldingRelay(cluster.nvme("server-1"));
                MultipathHost other = new MultipathHost(options("other"), subsystem);
                MultipathHost host = new MultipathHost(options("unfenced"), subsystem)) {
            Controller delayed = other.connect(relay.address());
            host.connect(cluster.nvme("server-2"));
            other.write(0, block(1));

            assertArrayEquals(block(2), afterLateWrite(relay, delayed, host));
        }
    }

    /** Delays a write of 2 until it has been repeated and overwritten with 3, then reads. */
    private static byte[] afterLateWrite(HoldingRelay relay, Controller delayed, MultipathHost host)
            throws IOException {
        HoldingRelay.Link admin = relay.links().get(0);
        HoldingRelay.Link io = relay.links().get(1);
        admin.hold();
        io.hold();
        CompletableFuture<Status> late = delayed.write(0, block(2), false);
        Await.until("the relay holds the write", LIMIT, io::heldBytes, bytes -> bytes > BLOCK);
        delayed.close();
        assertEquals(Status.ABORTED_BY_HOST, late.join());

        host.write(0, block(2));
        host.write(0, block(3));
        assertEquals(SUCCESS, host.execute(Controller::flush));

        assertFalse(io.serverClosed(), "the server has given up the path before the late write");
        admin.deliver();
        io.deliver();
        Await.until(
                "the server answers the late write, or closes the path",
                LIMIT,
                () -> io.serverReplied() || io.serverClosed());
        return host.read(0, BLOCK);
    }

    @Test
    void nbdAndNvmeClientsShareALinearizableVolume(@TempDir Path scratch) throws IOException {
        String subsystem = create("both");
        String export = publish("both", "--node", "node-1", "--shared").get("export").asString();
        BlockHistory history = new BlockHistory();
        AtomicBoolean stop = new AtomicBoolean();
        long handoverBegan;
        long handoverEnded;
        try (MultipathHost host = connectAll("both", subsystem);
                BulkClient nbd = cluster.attach("server-2", export)) {
            List<CompletableFuture<?>> clients = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                clients.add(useBlocks(history, stop, host::write, at -> host.read(at, BLOCK)));
                clients.add(
                        useBlocks(
                                history,
                                stop,
                                (at, data) -> nbd.write(at, data, 0, BLOCK),
                                at -> nbd.read(at, BLOCK)));
            }
            try {
                awaitMore(history, clients);
                handoverBegan = System.nanoTime();
                new VolumeHandover(cluster.metadata(), "both")
                        .run(Optional.of(new ServerId("server-3")));
                // The handover ends when both clients are served again, here on a block of no
                // history.
                host.write(3L * BLOCK, new byte[BLOCK]);
                nbd.write(3L * BLOCK, new byte[BLOCK], 0, BLOCK);
                handoverEnded = System.nanoTime();
                awaitMore(history, clients);
            } finally {
                stop.set(true);
            }
            clients.forEach(CompletableFuture::join);
        }
        assertEquals("", history.violations(scratch, handoverBegan, handoverEnded));
    }

    private static CompletableFuture<?> useBlocks(
            BlockHistory history,
            AtomicBoolean stop,
            BiConsumer<Long, byte[]> write,
            LongFunction<byte[]> read) {
        Random random = new Random();
        return CompletableFuture.runAsync(
                () -> {
                    do {
                        int block = random.nextInt(3);
                        long offset = (long) block * BLOCK;
                        if (random.nextBoolean()) {
                            history.write(block, data -> write.accept(offset, data));
                        } else {
                            history.read(block, () -> read.apply(offset));
                        }
                    } while (!stop.get());
                },
                task -> Thread.ofPlatform().daemon().start(task));
    }

    private static void awaitMore(BlockHistory history, List<CompletableFuture<?>> clients) {
        int wanted = history.size() + 1000;
        Await.until(
                wanted + " operations",
                LIMIT,
                history::size,
                size -> size >= wanted || clients.stream().anyMatch(CompletableFuture::isDone));
    }

    @Test
    void everyPathReportsGrowthWithoutAReconnect() {
        String subsystem = create("grown", 4 * MIB, 3, BLOCK);
        try (MultipathHost host = connectAll("grown", subsystem)) {
            cluster.ashlar("volume", "grow", "grown", "--size", "8MiB");

            for (Controller path : host.paths()) {
                Await.until(
                        "the new size", LIMIT, path::namespace, found -> found.bytes() == 8 * MIB);
                assertEquals(BLOCK, path.namespace().blockBytes());
            }
            host.write(8 * MIB - BLOCK, block(1));
            for (Controller path : host.paths()) {
                byte[] data = new byte[BLOCK];
                assertEquals(SUCCESS, path.read(8 * MIB - BLOCK, data).join());
                assertArrayEquals(block(1), data);
            }
        }
    }

    @Test
    void aSnapshotIsWriteProtectedAndKeepsItsData() {
        try (MultipathHost live = connectAll("origin", create("origin"))) {
            live.write(0, block(1));
            cluster.ashlar("snapshot", "create", "origin@before");
            live.write(0, block(2));
            String subsystem =
                    publish("origin@before", "--host", nqn("origin")).get("subsystem").asString();

            try (MultipathHost host = connectAll("origin", subsystem)) {
                awaitStates(host, OPTIMIZED, OPTIMIZED, OPTIMIZED);
                for (Controller path : host.paths()) {
                    assertTrue(path.namespace().readOnly());
                    assertNotEquals(
                            live.paths().getFirst().namespace().uuid(), path.namespace().uuid());
                    assertEquals(WRITE_PROTECTED, path.write(0, block(3), false).join());
                    assertEquals(WRITE_PROTECTED, path.writeZeroes(0, BLOCK, true).join());
                    assertEquals(WRITE_PROTECTED, path.deallocate(0, BLOCK).join());
                    assertArrayEquals(block(1), Arrays.copyOf(readAll(path), BLOCK));
                }
            }
            assertArrayEquals(block(2), live.read(0, BLOCK));
        }
    }

    @Test
    void onlyAPublishedHostHasAccess() {
        String subsystem = create("private");
        assertNoAccess("stranger", subsystem);
        try (MultipathHost host = connectAll("private", subsystem)) {
            host.write(0, block(1));

            cluster.ashlar("volume", "unpublish", "private");

            for (Controller path : host.paths()) {
                assertFalse(path.write(0, block(2), false).join().succeeded());
                Await.until("the server closes the path", LIMIT, path::live, live -> !live);
            }
        }
        assertNoAccess("private", subsystem);
        try (BulkClient nbd = cluster.attach("server-1", "private")) {
            assertArrayEquals(block(1), nbd.read(0, BLOCK));
        }
    }

    @Test
    void aHostThatIsPublishedAgainCannotReconnectItsOldPaths() {
        String old = create("again");
        submit(new Command.UnpublishVolume("again", "", 0));
        JsonNode published = publish("again", "--host", nqn("again"));
        String subsystem = published.get("subsystem").asString();
        HostPort address = cluster.nvme("server-1");

        try (Initiator initiator = new Initiator(options("again"))) {
            assertEquals(
                    INVALID_HOST,
                    assertThrows(CommandException.class, () -> initiator.connect(address, old))
                            .status());
            assertTrue(
                    DiscoveryEntry.discover(initiator, address)
                            .contains(new DiscoveryEntry(subsystem, address)));
            Controller path = initiator.connect(address, subsystem);
            assertEquals(SUCCESS, path.write(0, block(1), false).join());
            assertEquals(
                    SubsystemNqn.parse(old).orElseThrow().namespaceUuid(), path.namespace().uuid());
            assertEquals(published.get("uuid").asString(), path.namespace().uuid().toString());
        }
    }

    private void assertNoAccess(String host, String subsystem) {
        try (Initiator initiator = new Initiator(options(host))) {
            for (String server : SERVERS) {
                HostPort address = cluster.nvme(server);
                assertEquals(List.of(), DiscoveryEntry.discover(initiator, address));
                assertEquals(
                        INVALID_HOST,
                        assertThrows(
                                        CommandException.class,
                                        () -> initiator.connect(address, subsystem))
                                .status());
            }
        }
    }

    @Test
    @Tag("full")
    void topShowsTheWritesOfAHost() {
        try (MultipathHost host = connectAll("busy", create("busy"));
                MetadataClient metadata =
                        RaftMetadataClient.connect(cluster.env().get("metadata").asString())) {
            Await.until(
                    "the volume's write rate",
                    LIMIT,
                    () -> {
                        host.write(0, block(1));
                        Answer servers = metadata.ask(new Query.ListServers(true));
                        return TopReport.of(((Answer.Servers) servers).reports().values());
                    },
                    top ->
                            top.volumes().stream()
                                    .anyMatch(v -> v.volume().equals("busy") && v.writes() > 0));
        }
    }

    @Test
    @Tag("full")
    void benchMeasuresAPublishedVolume() {
        create("measured");
        submit(new Command.UnpublishVolume("measured", "", 0));
        submit(new Command.PublishVolume("measured", nqn("measured"), false, false));
        JsonNode report =
                LocalCluster.json(
                        cluster.ashlar(
                                        "-o",
                                        "json",
                                        "bench",
                                        "measured",
                                        "--nvme-host",
                                        nqn("measured"),
                                        "--seconds",
                                        "0")
                                .replaceFirst("^[^{]*", ""));
        assertEquals(3, report.get("loads").size());
        report.get("loads").forEach(load -> assertTrue(load.get("iops").asDouble() > 0));
    }

    /**
     * One mirror misses a write, and the other is then lost. An operator continues with the first.
     * The mixed scenario covers the other cause of such a loss, a power cut.
     */
    @Test
    @Order(Order.DEFAULT + 1)
    void aKillCostsAPauseAndALossOfWritesFailsTheNextFlush() {
        String subsystem = create("lossy", 4 * MIB, 2, 512);
        List<VolumeReport.Mirror> mirrors = cluster.volume("lossy").mirrors();
        String stale = mirrors.get(0).server();
        String current = mirrors.get(1).server();
        List<String> others = new ArrayList<>(SERVERS);
        others.removeAll(List.of(stale, current));
        try (MultipathHost host = new MultipathHost(options("lossy"), subsystem)) {
            Stream.of(stale, current, others.getFirst()).map(cluster::nvme).forEach(host::connect);
            host.write(0, block(1));
            assertEquals(SUCCESS, host.execute(Controller::flush));
            assertEquals(Optional.of(stale), cluster.volume("lossy").coordinator());

            System.out.printf(
                    "NVMe: the longest pause after a kill of the coordinator was %d ms%n",
                    longestPause(host, () -> cluster.kill(stale)).toMillis());
            host.write(0, block(2));
            assertArrayEquals(block(2), host.read(0, BLOCK));

            cluster.kill(current);
            cluster.restart(stale);
            override("lossy", mirrors.get(0));

            assertArrayEquals(block(1), host.read(0, BLOCK));
            assertEquals(WRITE_FAULT, host.execute(Controller::flush));
            assertEquals(SUCCESS, host.execute(Controller::flush));
        } finally {
            cluster.startStopped();
        }
    }

    /** Writes continuously during a fault, and until one write has begun after it. */
    private static Duration longestPause(MultipathHost host, Runnable fault) {
        CompletableFuture<?> injected = CompletableFuture.runAsync(fault);
        long longest = 0;
        for (boolean last = false; !last; ) {
            last = injected.isDone();
            long began = System.nanoTime();
            host.write(BLOCK, block(9));
            longest = Math.max(longest, System.nanoTime() - began);
        }
        injected.join();
        return Duration.ofNanos(longest);
    }

    /** The command is refused until the session of the lost server has expired. */
    private void override(String volume, VolumeReport.Mirror mirror) {
        String[] words = {
            "volume",
            "override",
            volume,
            "--mirror",
            mirror.id() + "",
            "--reason",
            "test",
            "--accept-loss"
        };
        Await.until(
                "the override is accepted",
                LIMIT,
                () -> {
                    try (Program command = cluster.daemon(words)) {
                        return command.end(LIMIT);
                    }
                },
                _ -> !cluster.volume(volume).extents().getFirst().overrides().isEmpty());
    }

    @Test
    @Order(Order.DEFAULT + 2)
    @Tag("full")
    void aFullClusterReportsCapacityExceededAndStillReads() {
        String subsystem = create("full", DEVICE_BYTES, 3, 512);
        byte[] data = new byte[MIB];
        new Random(1).nextBytes(data);
        try (MultipathHost host = connectAll("full", subsystem)) {
            Status status = SUCCESS;
            for (long next = 0; status.succeeded() && next < DEVICE_BYTES; next += MIB) {
                long offset = next;
                status = host.execute(path -> path.write(offset, data, false));
            }
            assertEquals(CAPACITY_EXCEEDED, status);
            assertArrayEquals(data, host.read(0, MIB));
        }
    }

    private static String nqn(String host) {
        return "nqn.2026-12.io.ashlar.test:" + host;
    }

    /** The keep-alive timeout is long, so that it ends neither a delayed nor a starved path. */
    private static HostOptions options(String host) {
        return HostOptions.of(nqn(host)).withKeepAlive(Duration.ofMinutes(2));
    }

    private String create(String volume) {
        return create(volume, 4 * MIB, 3, 512);
    }

    /**
     * Creates a volume, publishes it to the host of the same name, and returns its subsystem. It
     * does without the command line, whose start-up would take most of the tests' time.
     */
    private String create(String volume, long bytes, int mirrors, int blockBytes) {
        VolumePolicy policy = new VolumePolicy(mirrors, 1);
        submit(
                new Command.CreateVolume(
                        UUID.randomUUID(),
                        volume,
                        bytes,
                        0,
                        policy,
                        blockBytes,
                        Map.of(),
                        Map.of()));
        submit(new Command.PublishVolume(volume, nqn(volume), false, /* shared= */ true));
        Answer answer = cluster.metadata().ask(new Query.ListPublished(nqn(volume)));
        return assertInstanceOf(Answer.Published.class, answer).subsystems().getFirst().nqn() + "";
    }

    /** A publication is refused until a server that has just restarted has sent a heartbeat. */
    private void submit(Command command) {
        Answer answer =
                Await.until(
                        "the group can decide",
                        LIMIT,
                        () -> cluster.metadata().submit(command),
                        got ->
                                !(got instanceof Answer.Rejected no
                                        && no.code() == ErrorCode.UNAVAILABLE));
        assertInstanceOf(Answer.Volume.class, answer, answer::toString);
    }

    private JsonNode publish(String export, String... options) {
        return cluster.ashlarJson(
                Program.concat(List.of("-o", "json", "volume", "publish", export), options));
    }

    private MultipathHost connectAll(String name, String subsystem) {
        MultipathHost host = new MultipathHost(options(name), subsystem);
        SERVERS.forEach(server -> host.connect(cluster.nvme(server)));
        return host;
    }

    private static void awaitStates(MultipathHost host, AnaState... states) {
        Await.until(
                "the paths are " + List.of(states),
                LIMIT,
                () -> host.paths().stream().map(Controller::anaState).toList(),
                List.of(states)::equals);
    }

    private static byte[] block(int value) {
        byte[] data = new byte[BLOCK];
        Arrays.fill(data, (byte) value);
        return data;
    }
}
