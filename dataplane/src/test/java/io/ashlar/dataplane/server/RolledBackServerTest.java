package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumePolicy;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks rollback detection when machines or devices are restored from images, or machines are
 * cloned.
 */
@Timeout(180)
@Tag("long")
final class RolledBackServerTest {

    private static final String VOLUME = "v";
    private static final String REGISTRATION_TIMEOUT = "ashlar.timeout.registration";

    @TempDir Path directory;
    private TestCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new TestCluster(directory.resolve("cluster"));
    }

    @AfterEach
    void stop() {
        System.clearProperty(REGISTRATION_TIMEOUT);
        cluster.close();
    }

    @Test
    void aServerFromAnOlderImageIsNamedNeverServesAndIsResynced() throws IOException {
        cluster.createVolume(VOLUME, 8 << 20);
        write("server-2", 1);
        Path image = imageWhileStopped("server-1");
        await(() -> cluster.inSync(VOLUME) == 3);
        write("server-2", 2);
        await(() -> extent().current().size() == 3 && cluster.holder(VOLUME).isEmpty());
        List.of("server-1", "server-2", "server-3").forEach(cluster::stop);

        restore(image, "server-1");
        cluster.start("server-1");

        assertEquals(List.of(mirrorOn("server-1")), extent().rolledBack());
        assertTrue(events().contains(NewsKind.DEVICE_ROLLED_BACK));
        assertThrows(IOException.class, () -> read("server-1"));
        cluster.start("server-2");
        assertArrayEquals(block(2), read("server-1"));
        await(() -> extent().current().contains(mirrorOn("server-1")));
        cluster.stop("server-2");
        assertArrayEquals(block(2), read("server-1"));
    }

    @Test
    void anOnlyMirrorThatWasRolledBackServesAfterAnOverride() throws IOException {
        cluster.createVolume(VOLUME, 8 << 20, 0, new VolumePolicy(1, 1));
        MirrorId mirror = extent().mirrors().getFirst();
        String server =
                Objects.requireNonNull(cluster.view(VOLUME).locations().get(mirror))
                        .server()
                        .name();
        write(server, 1);
        Path image = imageWhileStopped(server);
        write(server, 2);
        cluster.stop(server);
        restore(image, server);
        cluster.start(server);
        assertThrows(IOException.class, () -> read(server));

        cluster.done(
                new Command.OverrideInSync(
                        extent().id(),
                        extent().setVersion(),
                        mirror,
                        "root",
                        "restored",
                        1,
                        Command.OverrideInSync.Loss.FLUSHED_WRITES));
        assertArrayEquals(block(1), read(server));
        assertEquals(1, extent().lossyActivations());
    }

    /** The image has the current generation, so only the flushed position reveals it. */
    @Test
    void anImageOfARunningServerIsFoundWhileItsVolumeIsIdle() throws IOException {
        cluster.createVolume(VOLUME, 8 << 20);
        write("server-2", 1);
        Path image = directory.resolve("image");
        copy(cluster.device("server-1"), image);
        write("server-2", 2);
        await(() -> extent().flushed().seq() == 2 && cluster.holder(VOLUME).isEmpty());
        cluster.stop("server-1");

        restore(image, "server-1");
        cluster.start("server-1");

        await(this::reportedAndResynced);
        cluster.stop("server-2");
        cluster.stop("server-3");
        assertArrayEquals(block(2), read("server-1"));
    }

    @Test
    void aCloneOfARunningServerIsRefused() throws IOException {
        cluster.createVolume(VOLUME, 8 << 20);
        write("server-1", 1);
        Path clone = directory.resolve("clone");
        copy(cluster.home("server-1"), clone);
        ServerRow before = cluster.view(VOLUME).servers().get(new ServerId("server-1"));
        System.setProperty(REGISTRATION_TIMEOUT, "4s");

        StorageException refused =
                assertThrows(StorageException.class, () -> cluster.startCopy("server-1", clone));

        assertEquals(ErrorCode.HELD, refused.code());
        assertTrue(String.valueOf(refused.getMessage()).contains("is already running at"));
        assertEquals(before, cluster.view(VOLUME).servers().get(new ServerId("server-1")));
        assertArrayEquals(block(1), read("server-1"));
    }

    @Test
    void aServerWhoseCloneTookItsPlaceStops() throws IOException {
        cluster.createVolume(VOLUME, 8 << 20);
        write("server-1", 1);
        Path clone = directory.resolve("clone");
        copy(cluster.home("server-1"), clone);
        write("server-1", 2);
        CompletableFuture<StorageException> replaced =
                cluster.server("server-1").replaced().toCompletableFuture();
        cluster.silenceMetadata();

        StorageServer second = cluster.startCopy("server-1", clone);
        cluster.endSilence();

        assertEquals(ErrorCode.FENCED, replaced.join().code());
        assertThrows(IOException.class, () -> read("server-1"));
        try (NbdClient client = new NbdClient(second.nbdAddress(), VOLUME)) {
            assertArrayEquals(block(2), client.read(0, 4096));
        }
    }

    private Path imageWhileStopped(String server) throws IOException {
        Path image = directory.resolve("image");
        cluster.stop(server);
        copy(cluster.device(server), image);
        cluster.start(server);
        return image;
    }

    /** Overwrites the files in place, so that their inodes do not reveal it. */
    private void restore(Path image, String server) throws IOException {
        try (Stream<Path> files = Files.list(image)) {
            for (Path file : files.toList()) {
                try (OutputStream out =
                        Files.newOutputStream(cluster.device(server).resolve(file.getFileName()))) {
                    Files.copy(file, out);
                }
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : ServerFiles.below(from)) {
            Files.copy(file, to.resolve(from.relativize(file)));
        }
    }

    private void write(String server, int value) throws IOException {
        cluster.writeAndFlush(server, VOLUME, block(value));
    }

    private byte[] read(String server) throws IOException {
        return cluster.read(server, VOLUME, 4096);
    }

    private static byte[] block(int value) {
        return TestValues.filled(value, 4096);
    }

    private ExtentRow extent() {
        return cluster.view(VOLUME).extents().getFirst();
    }

    private MirrorId mirrorOn(String server) {
        return cluster.location(VOLUME, server).mirror();
    }

    private boolean reportedAndResynced() {
        return events().contains(NewsKind.DEVICE_ROLLED_BACK) && extent().current().size() == 3;
    }

    private List<NewsKind> events() {
        return assertInstanceOf(
                        Answer.News.class, cluster.client().ask(new Query.ReadNews(0, 1000)))
                .rows()
                .stream()
                .map(NewsRow::kind)
                .toList();
    }

    /** Polls; the test's timeout interrupts it. */
    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertFalse(Thread.currentThread().isInterrupted(), "timed out");
            LockSupport.parkNanos(20_000_000);
        }
    }

    /**
     * After an election the leader refuses the event until all peers have said that they know it.
     */
    @Test
    void aRolledBackDeviceStaysUnusedUntilItsRollbackIsRecorded() throws IOException {
        cluster.createVolume(VOLUME, 8 << 20);
        write("server-2", 1);
        Path image = imageWhileStopped("server-1");
        await(() -> cluster.inSync(VOLUME) == 3 && cluster.holder(VOLUME).isEmpty());
        cluster.stop("server-1");
        restore(image, "server-1");
        AtomicInteger reports = new AtomicInteger();

        cluster.start("server-1", client -> refusingFirstReports(client, reports));

        await(this::reportedAndResynced);
        assertEquals(3, reports.get());
    }

    /** A device that is registered as failed, even briefly, has its mirrors placed elsewhere. */
    @Test
    void twoRolledBackDevicesOfOneServerBothStayOnline() throws IOException {
        cluster.close();
        cluster =
                new TestCluster(
                        directory.resolve("two"), server -> server.addDevice("second", 64 << 20));
        cluster.createVolume(VOLUME, 8 << 20);
        write("server-2", 1);
        Path home = cluster.home("server-1");
        Path image = directory.resolve("image");
        cluster.stop("server-1");
        copy(home, image);
        cluster.start("server-1");
        await(() -> cluster.inSync(VOLUME) == 3);
        write("server-2", 2);
        await(() -> cluster.holder(VOLUME).isEmpty());
        cluster.stop("server-1");
        FileTree.delete(home);
        Files.move(image, home);
        List<Integer> registered = new CopyOnWriteArrayList<>();

        cluster.start(
                "server-1",
                client ->
                        ScriptedClient.around(client)
                                .before(
                                        Command.RegisterServer.class,
                                        request -> registered.add(request.devices().size())));

        await(this::reportedAndResynced);
        assertEquals(Set.of(2), Set.copyOf(registered));
        for (String device : List.of("d", "second")) {
            assertTrue(
                    Files.readString(home.resolve(device).resolve("generation"))
                            .contains("current"));
        }
        cluster.stop("server-2");
        cluster.stop("server-3");
        assertArrayEquals(block(2), read("server-1"));
    }

    @Test
    void aRolledBackDeviceThatCannotBeWrittenCountsAsFailedAndIsTriedAgain() throws IOException {
        cluster.createVolume(VOLUME, 8 << 20);
        write("server-2", 1);
        Path image = imageWhileStopped("server-1");
        cluster.stop("server-1");
        restore(image, "server-1");
        Path obstacle = cluster.device("server-1").resolve("generation.next");
        Files.createDirectories(obstacle.resolve("entry"));

        cluster.start("server-1");

        assertTrue(events().contains(NewsKind.DEVICE_FAILED));
        FileTree.delete(obstacle);
        await(() -> extent().current().size() == 3);
        assertEquals(DeviceState.ONLINE, cluster.deviceRow("server-1").state());
    }

    private static MetadataClient refusingFirstReports(
            MetadataClient client, AtomicInteger reports) {
        Answer refusal = new Answer.Rejected(ErrorCode.WRONG_VERSION, "a peer has not answered");
        return ScriptedClient.around(client)
                .answer(
                        Command.ReportRollback.class,
                        report -> reports.incrementAndGet() <= 2 ? refusal : client.submit(report));
    }
}
