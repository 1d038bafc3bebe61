package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.nvme.SubsystemDirectory;
import io.ashlar.dataplane.nvme.SubsystemDirectory.Namespace;
import io.ashlar.dataplane.nvme.SubsystemDirectory.Port;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.IdentityRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumePolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Attaches published volumes and snapshots as the NVMe target does, on real servers. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SubsystemCatalogTest {

    private static final String HOST = "nqn.2014-08.org.nvmexpress:uuid:1";

    private TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        NvmeConfig anyPort = new NvmeConfig(new HostPort("127.0.0.1", 0));
        cluster = new TestCluster(directory, server -> server.nvme = Optional.of(anyPort));
        Await.until(
                "all servers have slots",
                60,
                () -> servers().stream().allMatch(row -> row.nvme().isPresent()));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private List<ServerRow> servers() {
        return ((Answer.Servers) cluster.client().ask(new Query.ListServers())).servers();
    }

    private SubsystemDirectory directory() {
        return cluster.server("server-1").subsystems();
    }

    private SubsystemNqn create(String name, int blockBytes) {
        Command create =
                new Command.CreateVolume(
                        UUID.randomUUID(),
                        name,
                        1 << 20,
                        0,
                        new VolumePolicy(3, 1),
                        blockBytes,
                        Map.of(),
                        Map.of());
        VolumeId id = ((Answer.Volume) cluster.accepted(create)).view().volume().id();
        ClusterId own =
                ((Answer.Status) cluster.client().ask(new Query.ShowStatus(true))).cluster();
        return new SubsystemNqn(own, id, Optional.empty());
    }

    private void publish(String name, String host, boolean readOnly) {
        cluster.accepted(new Command.PublishVolume(name, host, readOnly, true));
    }

    private static <T> T await(Consumer<Reply<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        request.accept(
                Reply.of(
                        result::complete,
                        (code, message) ->
                                result.completeExceptionally(new StorageException(code, message))));
        return result.orTimeout(60, TimeUnit.SECONDS).join();
    }

    private static ErrorCode failure(Executable request) {
        Throwable cause = assertThrows(CompletionException.class, request).getCause();
        return assertInstanceOf(StorageException.class, cause).code();
    }

    private Namespace attach(SubsystemNqn subsystem, String host) {
        return attach(PublicationNqn.of(subsystem), host);
    }

    private Namespace attach(PublicationNqn subsystem, String host) {
        return await(reply -> directory().attach(subsystem, host, reply));
    }

    private List<Port> discover(String host) {
        return await(reply -> directory().discover(host, reply));
    }

    private static void write(AttachedVolume volume) {
        Done _ =
                await(reply ->
                        volume.loop().execute(() -> volume.write(0, new byte[4096], false, reply)));
    }

    private static void detach(AttachedVolume volume) {
        volume.loop().submit(volume::detach).syncUninterruptibly();
    }

    /** Detaches when the attachment is lost, as a front end does. */
    private static CompletableFuture<Boolean> lost(AttachedVolume volume) {
        CompletableFuture<Boolean> lost = new CompletableFuture<>();
        Runnable onLost =
                () -> {
                    volume.detach();
                    lost.complete(true);
                };
        volume.loop().submit(() -> volume.onLost(onLost)).syncUninterruptibly();
        return lost;
    }

    @Test
    void listsEachServerWithItsAddressAndSlot() {
        SubsystemNqn subsystem = create("listed", 512);
        publish("listed", "nqn.listed", false);
        Set<Port> expected = new HashSet<>();
        for (ServerRow row : servers()) {
            HostPort address = cluster.server(row.id().name()).nvmeAddress().orElseThrow();
            expected.add(
                    new Port(
                            PublicationNqn.of(subsystem),
                            address.resolve(),
                            row.nvme().orElseThrow().slot(),
                            row.id().name().equals("server-1"),
                            OptionalLong.of(row.nonce())));
        }

        Await.until(
                "server-1 has read the servers table",
                60,
                () -> expected.equals(Set.copyOf(discover("nqn.listed"))));
        assertEquals(List.of(), discover("nqn.other"));
    }

    @Test
    void aCopyShowsTheUuidOfItsOriginalOnceThatIsGone() {
        SubsystemNqn original = create("original", 512);
        SubsystemNqn copy = create("copy", 512);
        DiskIdentity identity = new DiskIdentity(original.cluster(), original.volume());
        Command adopt = new Command.AdoptIdentity(new IdentityRow(copy.volume(), identity));
        cluster.submit(adopt, Answer.Rejected.class);

        cluster.accepted(new Command.DeleteVolume("original", false));
        cluster.accepted(adopt);
        publish("copy", "nqn.copy", false);
        Namespace attached = attach(copy, "nqn.copy");
        detach(attached.volume());

        assertEquals(original.namespaceUuid(), attached.uuid());
        for (IdentityRow refused :
                List.of(
                        new IdentityRow(create("third", 512).volume(), identity),
                        new IdentityRow(
                                copy.volume(), new DiskIdentity(copy.cluster(), copy.volume())))) {
            cluster.submit(new Command.AdoptIdentity(refused), Answer.Rejected.class);
        }
    }

    @Test
    void onlyAPublishedHostAttachesAndOnlyAWriterWrites() {
        SubsystemNqn subsystem = create("db", 4096);
        assertEquals(ErrorCode.FENCED, failure(() -> attach(subsystem, HOST)));
        publish("db", HOST, false);
        publish("db", "nqn.reader", true);
        publish("db", "nbd-client", false);
        assertEquals(ErrorCode.FENCED, failure(() -> attach(subsystem, "nbd-client")));

        Namespace writer = attach(subsystem, HOST);
        AttachedVolume reader = attach(subsystem, "nqn.reader").volume();

        assertEquals(4096, writer.blockBytes());
        assertEquals(servers().getFirst().nvme().orElseThrow().slot(), writer.slot());
        write(writer.volume());
        assertEquals(ErrorCode.READ_ONLY, failure(() -> write(reader)));
        detach(reader);

        CompletableFuture<Boolean> lost = lost(writer.volume());
        cluster.accepted(new Command.UnpublishVolume("db", HOST, 0));
        assertTrue(lost.orTimeout(60, TimeUnit.SECONDS).join());
        assertEquals(ErrorCode.FENCED, failure(() -> attach(subsystem, HOST)));
    }

    @Test
    void theNqnOfANodesRevokedPublicationDoesNotMatchItsNextOne() {
        String node = "nqn.2026-12.io.ashlar:node:worker-1";
        SubsystemNqn subsystem = create("moved", 512);
        publish("moved", node, false);
        detach(attach(subsystem, node + ":1").volume());

        cluster.accepted(new Command.UnpublishVolume("moved", node, 0));
        publish("moved", node, false);

        assertEquals(ErrorCode.FENCED, failure(() -> attach(subsystem, node + ":1")));
        assertEquals(ErrorCode.FENCED, failure(() -> attach(subsystem, node + "0:3")));
        assertEquals(ErrorCode.FENCED, failure(() -> attach(subsystem, node)));
        AttachedVolume current = attach(subsystem, node + ":3").volume();
        write(current);
        detach(current);
    }

    @Test
    void theSubsystemOfAnEndedPublicationDoesNotMatchALaterOne() {
        String host = "nqn.again";
        SubsystemNqn volume = create("again", 512);
        publish("again", host, false);
        PublicationNqn ended = PublicationNqn.of(volume);
        for (long number : List.of(3L, 5L)) {
            PublicationNqn old = ended;
            cluster.accepted(new Command.UnpublishVolume("again", host, 0));
            publish("again", host, false);

            assertEquals(ErrorCode.FENCED, failure(() -> attach(old, host)));
            List<Port> ports = discover(host);
            assertEquals(new PublicationNqn(volume, number), ports.getFirst().subsystem());
            AttachedVolume current = attach(ports.getFirst().subsystem(), host).volume();
            write(current);
            detach(current);
            ended = ports.getFirst().subsystem();
        }
    }

    @Test
    void aSubsystemOfAnotherClusterOrOfADeletedVolumeDoesNotExist() {
        SubsystemNqn subsystem = create("reused", 512);
        publish("reused", HOST, false);
        SubsystemNqn foreign =
                new SubsystemNqn(
                        new ClusterId(new UUID(1, 1)), subsystem.volume(), Optional.empty());
        assertEquals(ErrorCode.NOT_FOUND, failure(() -> attach(foreign, HOST)));

        cluster.accepted(new Command.DeleteVolume("reused", true).permanently());
        create("reused", 512);
        publish("reused", HOST, false);

        assertEquals(ErrorCode.NOT_FOUND, failure(() -> attach(subsystem, HOST)));
    }

    @Test
    void aHostReconnectsWithoutTheMetadataGroupAndNoHostIsRefusedForGood() {
        SubsystemNqn subsystem = create("outage", 512);
        publish("outage", HOST, false);
        AttachedVolume first = attach(subsystem, HOST).volume();
        cluster.silenceMetadata();
        try {
            CompletableFuture<ErrorCode> unknown =
                    CompletableFuture.supplyAsync(
                            () -> failure(() -> attach(subsystem, "nqn.unknown")),
                            Thread::startVirtualThread);
            AttachedVolume second = attach(subsystem, HOST).volume();
            write(second);
            detach(second);
            assertEquals(ErrorCode.UNAVAILABLE, unknown.join());
        } finally {
            cluster.endSilence();
        }
        detach(first);
    }

    @Test
    void onlyRequiringAuthenticationEndsTheAttachmentsOfAVolumeOrSnapshot() {
        SubsystemNqn volume = create("guarded", 512);
        SnapshotId id = cluster.snapshot("guarded", "s");
        for (String name : List.of("guarded", "guarded@s")) {
            SubsystemNqn subsystem =
                    new SubsystemNqn(
                            volume.cluster(),
                            volume.volume(),
                            Optional.of(id).filter(_ -> name.contains("@")));
            publish(name, HOST, false);
            Namespace before = attach(subsystem, HOST);
            assertFalse(before.requiresAuthentication());
            CompletableFuture<Boolean> lost = lost(before.volume());

            cluster.accepted(
                    new Command.PublishVolume(name, HOST, false, true, Optional.of(true), false));

            assertTrue(lost.orTimeout(60, TimeUnit.SECONDS).join());
            Namespace after = attach(subsystem, HOST);
            assertTrue(after.requiresAuthentication());

            cluster.accepted(
                    new Command.PublishVolume(name, HOST, false, true, Optional.of(false), false));
            Namespace open = attach(subsystem, HOST);
            assertFalse(open.requiresAuthentication());
            AttachedVolume kept = after.volume();
            byte[] read = await(reply -> kept.loop().execute(() -> kept.read(0, 512, reply)));
            assertArrayEquals(new byte[512], read);
            detach(kept);
            detach(open.volume());
        }
    }

    @Test
    void aSnapshotIsReadOnlyAndEndsWithItsPublicationOrItself() {
        SubsystemNqn volume = create("saved", 4096);
        SnapshotId id = cluster.snapshot("saved", "s");
        SubsystemNqn snapshot =
                new SubsystemNqn(volume.cluster(), volume.volume(), Optional.of(id));
        publish("saved", HOST, false);
        assertEquals(ErrorCode.FENCED, failure(() -> attach(snapshot, HOST)));
        publish("saved@s", HOST, false);
        publish("saved@s", "nqn.second", false);

        Namespace first = attach(snapshot, HOST);
        AttachedVolume second = attach(snapshot, "nqn.second").volume();

        assertEquals(4096, first.blockBytes());
        assertEquals(ErrorCode.READ_ONLY, failure(() -> write(first.volume())));
        CompletableFuture<Boolean> firstLost = lost(first.volume());
        CompletableFuture<Boolean> secondLost = lost(second);
        cluster.accepted(new Command.UnpublishVolume("saved@s", HOST, 0));
        assertTrue(firstLost.orTimeout(60, TimeUnit.SECONDS).join());
        byte[] read = await(reply -> second.loop().execute(() -> second.read(0, 4096, reply)));
        assertArrayEquals(new byte[4096], read);
        assertFalse(secondLost.isDone());

        cluster.accepted(new Command.DeleteSnapshot("saved", "s"));
        assertTrue(secondLost.orTimeout(60, TimeUnit.SECONDS).join());
        assertEquals(ErrorCode.NOT_FOUND, failure(() -> attach(snapshot, "nqn.second")));
    }
}
