package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class GroupAdminClientTest {

    private static final RaftPeerId LEADER = RaftPeerId.valueOf("leader");

    private static RoleInfoProto follower(long elapsedMillis) {
        ServerRpcProto.Builder leader =
                ServerRpcProto.newBuilder()
                        .setId(RaftPeerProto.newBuilder().setId(LEADER.toByteString()))
                        .setLastRpcElapsedTimeMs(elapsedMillis);
        return RoleInfoProto.newBuilder()
                .setFollowerInfo(FollowerInfoProto.newBuilder().setLeaderInfo(leader))
                .build();
    }

    @Test
    void aMemberHearsItsLeaderUntilHeartbeatsStop() {
        assertEquals(Set.of(LEADER), GroupAdminClient.heard(follower(200), true));
        assertEquals(Set.of(), GroupAdminClient.heard(follower(1000), true));
    }

    /** Otherwise that leader halts as a clone after a restart. */
    @Test
    void aPeerThatIsNotYetAdmittedHearsNoLeader() {
        assertEquals(Set.of(), GroupAdminClient.heard(follower(0), false));
        assertEquals(Set.of(), GroupAdminClient.heard(follower(200), false));
        assertEquals(
                Set.of(),
                GroupAdminClient.heard(follower(0), true),
                "listed before it lost its disk");
    }
}
