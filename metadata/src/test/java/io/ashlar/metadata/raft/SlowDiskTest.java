package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.leader.SlowLeaderTransfer;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One peer's disk never completes a flush, while the others are healthy. */
@Tag("long")
class SlowDiskTest {

    private final List<Peer> peers = new ArrayList<>();

    private static final class Machine extends BaseStateMachine implements StateMachine.DataApi {
        private volatile CompletableFuture<Void> flushed = CompletableFuture.completedFuture(null);

        @Override
        public DataApi data() {
            return this;
        }

        @Override
        public CompletableFuture<Void> flush(long index) {
            return flushed;
        }
    }

    private record Peer(RaftServer server, Machine machine) {
        private RaftServer.Division division() {
            try {
                return server.getDivision(Group.ID);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private boolean leads() {
            return division().getInfo().isLeaderReady();
        }

        private CompletableFuture<RaftClientReply> change() throws IOException {
            return server.submitClientRequestAsync(
                    RaftClientRequest.newBuilder()
                            .setClientId(ClientId.randomId())
                            .setServerId(server.getId())
                            .setGroupId(Group.ID)
                            .setCallId(1)
                            .setMessage(Message.valueOf("a change"))
                            .setType(RaftClientRequest.writeRequestType())
                            .build());
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        List<HostPort> addresses = TestGroup.freeAddresses(3);
        for (HostPort self : addresses) {
            Machine machine = new Machine();
            Path own = directory.resolve("at-" + self.port());
            RaftServer server = TestGroup.ratisServer(self, addresses, own, machine);
            peers.add(new Peer(server, machine));
            server.start();
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (Peer peer : peers) {
            peer.machine.flushed.complete(null);
            peer.server.close();
        }
    }

    private Peer leader() {
        TestGroup.await(() -> leading().isPresent());
        return leading().orElseThrow();
    }

    private Optional<Peer> leading() {
        return peers.stream().filter(Peer::leads).findFirst();
    }

    @Test
    void aLeaderWithASlowDiskTransfersLeadership() throws IOException {
        Peer slow = leader();
        AtomicLong now = new AtomicLong();
        SlowLeaderTransfer slowLeader = new SlowLeaderTransfer("m1", address(slow));
        slowLeader.restart(0);
        slow.machine.flushed = new CompletableFuture<>();
        CompletableFuture<RaftClientReply> waits = slow.change();
        TestGroup.await(() -> {
            if (slow.leads()) {
                slowLeader.poll(
                        slow.server,
                        slow.division(),
                        _ -> false,
                        now.addAndGet(TimeUnit.MILLISECONDS.toNanos(100)));
            }
            return leading().filter(peer -> !peer.equals(slow)).isPresent();
        });
        assertTrue(now.get() > TimeUnit.SECONDS.toNanos(10), "leadership does not go in circles");
        assertTrue(leader().change().orTimeout(10, TimeUnit.SECONDS).join().isSuccess());
        assertFalse(slow.machine.flushed.isDone());
        assertTrue(waits.isDone(), "its caller is told to ask the next leader");
    }

    @Test
    void aLeaderOnAnImpairedMachineTransfersLeadershipToAHealthyOne() {
        Peer impaired = leader();
        Peer healthy =
                peers.stream().filter(peer -> !peer.equals(impaired)).findFirst().orElseThrow();
        AtomicLong now = new AtomicLong();
        SlowLeaderTransfer transfer = new SlowLeaderTransfer("m1", address(impaired));
        TestGroup.await(() -> {
            if (impaired.leads()) {
                transfer.poll(
                        impaired.server,
                        impaired.division(),
                        peer -> !peer.equals(address(healthy)),
                        now.addAndGet(TimeUnit.MILLISECONDS.toNanos(100)));
            }
            return leading().filter(peer -> !peer.equals(impaired)).isPresent();
        });
        assertEquals(healthy, leader());
    }

    private static HostPort address(Peer peer) {
        return HostPort.parse(peer.division().getPeer().getAddress());
    }
}
