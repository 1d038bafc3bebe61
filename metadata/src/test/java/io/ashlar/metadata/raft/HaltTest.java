package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.codec.EventCodec;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.raft.machine.CatalogStateMachine;
import io.ashlar.metadata.raft.machine.Leadership;
import io.ashlar.metadata.raft.storage.CheckpointStorage;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.metadata.store.Applied;
import io.ashlar.metadata.table.TablesView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer that cannot write or apply its log must halt. */
@Tag("long")
class HaltTest {

    private final BlockingQueue<String> halts = new LinkedBlockingQueue<>();
    private final Halt halt = (reason, _) -> halts.add(reason);

    private record Follower() implements Leadership {
        @Override
        public void refused(AuditEntry entry) {}

        @Override
        public Optional<Answer> heard(Query query) {
            return Optional.empty();
        }

        @Override
        public Answer complete(TablesView tables, Query query, Answer answer) {
            return answer;
        }

        @Override
        public Set<String> peersDown() {
            return Set.of();
        }

        @Override
        public CompletableFuture<Boolean> confirm() {
            return CompletableFuture.completedFuture(false);
        }

        @Override
        public boolean leads() {
            return false;
        }

        @Override
        public void begin() {}

        @Override
        public GroupState group(long appliedIndex) {
            return new GroupState(
                    List.of(), "", appliedIndex, Duration.ofSeconds(1), LeaderView.NOTHING);
        }
    }

    private CatalogStateMachine machine(Path directory) {
        return new CatalogStateMachine(
                directory, new Follower(), halt::now, Unchanged::new, Disk.REAL);
    }

    private static TransactionContext entry(CatalogStateMachine machine, byte[] event) {
        return TransactionContext.newBuilder()
                .setServerRole(RaftPeerRole.FOLLOWER)
                .setStateMachine(machine)
                .setLogEntry(
                        LogEntryProto.newBuilder()
                                .setTerm(1)
                                .setIndex(7)
                                .setStateMachineLogEntry(
                                        StateMachineLogEntryProto.newBuilder()
                                                .setLogData(ByteString.copyFrom(event)))
                                .build())
                .build();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ffffff", "", "ba3e00"})
    void anEntryThatIsNoEventOfThisVersionHalts(String hex, @TempDir Path directory) {
        CatalogStateMachine machine = machine(directory);
        TransactionContext transaction = entry(machine, HexFormat.of().parseHex(hex));
        assertThrows(StorageException.class, () -> machine.applyTransaction(transaction));
        assertEquals(1, halts.size());
        assertTrue(halts.element().contains("index=7"), halts.element());
    }

    @Test
    void aLogThatCannotBeWrittenHalts(@TempDir Path directory) {
        CatalogStateMachine machine = machine(directory);
        machine.event().notifyLogFailed(new IOException("No space left on device"), null);
        assertEquals(List.of("the log cannot be written"), List.copyOf(halts));
    }

    @Test
    void anEntryThatArrivesWhileASnapshotIsPublishedDoesNot(@TempDir Path directory)
            throws IOException {
        CatalogStateMachine machine = machine(directory);
        Files.createDirectories(machine.getStateMachineStorage().getTmpDir().toPath());
        machine.tables().rebuild(Optional.empty());
        machine.getLifeCycle().startAndTransition(() -> {});
        machine.pause();
        Event event = new Event.ClusterFormed(Cluster.ID, 0);
        machine.applyTransaction(entry(machine, EventCodec.toBytes(new Stamped(event, 0)))).join();
        assertEquals(List.of(), List.copyOf(halts));
        machine.close();
    }

    @Test
    void aSnapshotThatCannotBeMadeReturnsNoIndex(@TempDir Path directory) {
        CatalogStateMachine machine = machine(directory);
        assertThrows(IOException.class, machine::takeSnapshot);
    }

    /** Corrupts the first block; blocks that were read earlier are cached in memory. */
    private static void rot(Path tables) throws IOException {
        try (Stream<Path> files = Files.list(tables)) {
            for (Path file : files.filter(f -> f.toString().endsWith(".sst")).toList()) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    channel.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5, 6, 7, 8}), 2);
                }
            }
        }
    }

    /** Otherwise the peer would stay the leader, and send its corrupt files to new peers. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCorruptTableFileHalts(boolean read, @TempDir Path directory) throws Exception {
        CatalogStateMachine machine = machine(directory);
        CheckpointStorage checkpoints = (CheckpointStorage) machine.getStateMachineStorage();
        checkpoints.open(directory);
        machine.tables().rebuild(Optional.empty());
        Event event = new Event.ClusterFormed(Cluster.ID, 0);
        machine.applyTransaction(entry(machine, EventCodec.toBytes(new Stamped(event, 0)))).join();
        machine.tables().checkpoint(new Applied(1, 7), directory.resolve("flushed"));
        rot(directory.resolve("tables"));
        if (read) {
            assertThrows(
                    StorageException.class, () -> machine.tables().read(view -> view.cluster()));
        } else {
            machine.takeSnapshot();
        }
        String reason = halts.poll(10, TimeUnit.SECONDS);
        assertNotNull(reason);
        assertTrue(reason.contains("start this one with an empty directory"), reason);
        machine.close();
    }

    @Test
    void aServerThatRatisClosedByItselfIsNoticed(@TempDir Path directory) throws Exception {
        PeerConfig config = TestGroup.singlePeer(directory).withSessionTerm(Duration.ofMillis(400));
        try (MetadataPeer peer = MetadataPeer.start(config, halt)) {
            TestGroup.await(peer::leads);
            assertEquals(0, halts.size());
            peer.server().close();
            String reason = halts.poll(10, TimeUnit.SECONDS);
            assertEquals("metadata peer m1 was closed by Ratis", reason);
        }
    }

    /**
     * After an OutOfMemoryError, for example, the peer must still expire sessions when it leads.
     */
    @Test
    void anErrorDoesNotEndTheDutiesOfAPeer(@TempDir Path directory) throws Exception {
        PeerConfig config = TestGroup.singlePeer(directory).withSessionTerm(Duration.ofMillis(400));
        Halt failing =
                (reason, _) -> {
                    halts.add(reason);
                    throw new AssertionError("no memory");
                };
        try (MetadataPeer peer = MetadataPeer.start(config, failing)) {
            TestGroup.await(peer::leads);
            peer.server().close();
            for (int look = 0; look < 3; look++) {
                assertNotNull(halts.poll(10, TimeUnit.SECONDS), "look " + look);
            }
        }
    }
}
