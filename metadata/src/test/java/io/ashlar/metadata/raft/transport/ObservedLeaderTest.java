package io.ashlar.metadata.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.junit.jupiter.api.Test;

class ObservedLeaderTest {

    private static <T> T fake(Class<T> type, InvocationHandler calls) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    @Test
    void limitsAFollowersCommitIndexToItsMatchIndex() {
        List<Object> recorded = new ArrayList<>();
        LeaderState ratis =
                fake(LeaderState.class, (_, _, arguments) -> recorded.add(arguments[1]));
        FollowerInfo matchesSeven = fake(FollowerInfo.class, (_, _, _) -> 7L);
        ObservedLeader leader = new ObservedLeader(ratis, (_, _) -> {});

        leader.onFollowerCommitIndex(matchesSeven, 5);
        leader.onFollowerCommitIndex(matchesSeven, 9);

        assertEquals(List.of(5L, 7L), recorded);
    }
}
