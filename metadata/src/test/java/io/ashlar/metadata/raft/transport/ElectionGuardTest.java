package io.ashlar.metadata.raft.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.raft.storage.KnownCommits;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionGuardTest {

    /** Otherwise it halts as a clone during a long transfer: the leader hears from its address. */
    @Test
    void aPeerThatReceivesOnlyASnapshotIsReached(@TempDir Path directory) throws IOException {
        ElectionGuard guard =
                new ElectionGuard(
                        new ReadLease(), new RolledBackPeers("m1", new KnownCommits(directory)));
        RaftServer server =
                (RaftServer)
                        Proxy.newProxyInstance(
                                RaftServer.class.getClassLoader(),
                                new Class<?>[] {RaftServer.class},
                                (_, _, _) -> InstallSnapshotReplyProto.getDefaultInstance());
        assertFalse(guard.isReached());

        guard.around(server).installSnapshot(InstallSnapshotRequestProto.getDefaultInstance());

        assertTrue(guard.isReached());
    }
}
