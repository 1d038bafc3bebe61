package io.ashlar.metadata.raft.storage;

import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;

/**
 * Keeps the chunks of only one incoming snapshot. Ratis creates a directory for each transfer and
 * leaves it behind if the transfer fails, so a bad link could fill the disk.
 */
public final class ReceivedSnapshots {

    private final RaftServer peer;

    public ReceivedSnapshots(RaftServer peer) {
        this.peer = peer;
    }

    /**
     * Installs a chunk. After a transfer's first chunk, Ratis refuses late chunks of earlier ones,
     * so their files can go. Synchronized, so that a newer transfer is never deleted.
     */
    public synchronized InstallSnapshotReplyProto install(InstallSnapshotRequestProto request)
            throws IOException {
        InstallSnapshotReplyProto reply = peer.installSnapshot(request);
        if (reply.getResult() == InstallSnapshotResult.SUCCESS
                && request.getSnapshotChunk().getRequestIndex() == 0
                && peer.getDivision(Group.ID).getStateMachine().getStateMachineStorage()
                        instanceof CheckpointStorage storage) {
            storage.deleteTransfersExcept(request.getSnapshotChunk().getRequestId());
        }
        return reply;
    }
}
