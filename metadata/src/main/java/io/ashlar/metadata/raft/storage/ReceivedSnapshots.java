package io.ashlar.metadata.raft.storage;

import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;

/**
 * Lets a peer keep the parts of one snapshot only. Ratis gives each transfer a directory, and
 * leaves it there when the transfer breaks off: over a bad link they would fill the disk.
 */
public final class ReceivedSnapshots {

    private final RaftServer peer;

    public ReceivedSnapshots(RaftServer peer) {
        this.peer = peer;
    }

    /**
     * Takes a part. From the first one on, Ratis refuses what comes late of earlier transfers. One
     * at a time, so that none is deleted that has begun meanwhile.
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
