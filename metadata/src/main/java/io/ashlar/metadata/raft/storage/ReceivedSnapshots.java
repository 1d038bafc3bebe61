package io.ashlar.metadata.raft.storage;

import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;

/**
 * Deletes the files of failed snapshot transfers whenever a new transfer begins. Ratis creates a
 * directory for each incoming snapshot and leaves it behind if the transfer fails, so an unreliable
 * network link could otherwise fill the disk.
 */
public final class ReceivedSnapshots {

    private final RaftServer peer;

    public ReceivedSnapshots(RaftServer peer) {
        this.peer = peer;
    }

    /**
     * Installs a chunk. Once the first chunk of a transfer has arrived, Ratis refuses chunks of
     * earlier transfers, so their files are deleted. The method is synchronized so that it never
     * deletes the files of a newer transfer.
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
