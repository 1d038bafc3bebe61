package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The connection breaks after a follower has received an entry, and before it replies. */
class LostAcknowledgementTest {

    private static final String APPEND = "RaftServerImpl.appendEntries";
    private static final List<String> ALL = List.of("m1", "m2", "m3");

    @AfterEach
    void removeInjection() {
        CodeInjectionForTesting.remove(APPEND);
    }

    @Test
    void aNewLeaderCommitsItsFirstEntry(@TempDir Path directory) {
        try (TestGroup group = new TestGroup(directory, c -> c).startAll()) {
            String first = group.leader();
            long firstTerm = group.division(first).getInfo().getCurrentTerm();
            long last = group.division(first).getRaftLog().getLastCommittedIndex();
            Map<String, Division> peers =
                    ALL.stream().collect(Collectors.toMap(Function.identity(), group::division));
            for (Division peer : peers.values()) {
                TestGroup.await(() -> peer.getRaftLog().getLastCommittedIndex() >= last);
            }
            AtomicLong brokenInTerm = new AtomicLong();

            CodeInjectionForTesting.put(
                    APPEND,
                    (follower, leader, arguments) -> {
                        AppendEntriesRequestProto request = requestIn(arguments);
                        long term = request.getLeaderTerm();
                        if (term > firstTerm
                                && request.getEntriesCount() > 0
                                && brokenInTerm.getAndSet(term) != term) {
                            HostPort address =
                                    group.addresses().get(ALL.indexOf(follower.toString()));
                            Division sender = Objects.requireNonNull(peers.get(leader.toString()));
                            PeerConnections.disconnect(sender.getRaftServer(), address);
                        }
                        return true;
                    });
            group.stop(first);

            Division leader = group.division(group.leader());
            assertTrue(leader.getInfo().isLeaderReady());
            assertEquals(leader.getInfo().getCurrentTerm(), brokenInTerm.get());
        }
    }

    private static AppendEntriesRequestProto requestIn(Object... arguments) {
        return Arrays.stream(arguments)
                .filter(AppendEntriesRequestProto.class::isInstance)
                .map(AppendEntriesRequestProto.class::cast)
                .findFirst()
                .orElseThrow();
    }
}
