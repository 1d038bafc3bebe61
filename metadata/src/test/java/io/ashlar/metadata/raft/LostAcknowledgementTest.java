package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.raft.protocol.Group;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The connection breaks after a follower has received an entry, and before it replies. */
@Tag("long")
class LostAcknowledgementTest {

    private static final String BEFORE_APPEND = "RaftServerImpl.appendEntries";
    private static final String AFTER_APPEND = BEFORE_APPEND + ".logComplete";
    private static final List<String> ALL = List.of("m1", "m2", "m3");

    /** The request that the calling thread is appending, if its reply is to be dropped. */
    private static final ThreadLocal<@Nullable AppendEntriesRequestProto> DROPPED =
            new ThreadLocal<>();

    @AfterEach
    void removeInjections() {
        CodeInjectionForTesting.remove(BEFORE_APPEND);
        CodeInjectionForTesting.remove(AFTER_APPEND);
    }

    @Test
    void aNewLeaderCommitsItsFirstEntry(@TempDir Path directory) {
        try (TestGroup group = new TestGroup(directory, c -> c).startAll()) {
            String first = group.leader();
            long firstTerm = group.division(first).getInfo().getCurrentTerm();
            long last = group.division(first).getRaftLog().getLastCommittedIndex();
            for (String id : ALL) {
                Division peer = group.division(id);
                // Two peers elect a leader while the third may not have opened its log yet.
                TestGroup.await(
                        () -> peer.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING);
                TestGroup.await(() -> peer.getRaftLog().getLastCommittedIndex() >= last);
            }
            AtomicLong brokenInTerm = new AtomicLong();
            dropReplies(
                    group,
                    request -> {
                        long term = request.getLeaderTerm();
                        return term > firstTerm
                                && request.getEntriesCount() > 0
                                && brokenInTerm.getAndSet(term) != term;
                    });

            group.stop(first);

            Division leader = group.division(group.leader());
            assertTrue(leader.getInfo().isLeaderReady());
            assertEquals(leader.getInfo().getCurrentTerm(), brokenInTerm.get());
        }
    }

    @Test
    void aCommittedEntryIsNotResentWithEveryHeartbeat(@TempDir Path directory) {
        try (TestGroup group = new TestGroup(directory, c -> c).startAll();
                RaftMetadataClient client = group.client()) {
            TestGroup.registerServer(client, 1);
            long last = group.division(group.leader()).getRaftLog().getLastCommittedIndex();
            Division follower = group.division(group.follower());
            AtomicInteger heartbeats = new AtomicInteger();
            AtomicInteger appends = new AtomicInteger();
            dropReplies(
                    group,
                    request -> {
                        RaftPeerId receiver =
                                RaftPeerId.valueOf(request.getServerRequest().getReplyId());
                        if (!receiver.equals(follower.getId())) {
                            return false;
                        }
                        if (request.getEntriesCount() == 0) {
                            heartbeats.incrementAndGet();
                            return false;
                        }
                        return request.getEntries(0).getIndex() > last
                                && appends.incrementAndGet() == 1;
                    });

            TestGroup.registerServer(client, 2);
            TestGroup.await(() -> follower.getRaftLog().getLastCommittedIndex() > last);
            int before = appends.get();
            heartbeats.set(0);
            TestGroup.await(() -> heartbeats.get() >= 20);

            assertTrue(appends.get() - before < 5, appends.get() - before + " appends");
        }
    }

    /** Closes the leader's connection once the follower has appended a matching request. */
    private static void dropReplies(TestGroup group, Predicate<AppendEntriesRequestProto> matches) {
        Map<RaftPeerId, Division> peers =
                ALL.stream()
                        .map(group::division)
                        .collect(Collectors.toMap(Division::getId, Function.identity()));
        CodeInjectionForTesting.put(
                BEFORE_APPEND,
                (_, _, arguments) -> {
                    AppendEntriesRequestProto request = requestIn(arguments);
                    DROPPED.set(matches.test(request) ? request : null);
                    return true;
                });
        CodeInjectionForTesting.put(
                AFTER_APPEND,
                (follower, _, _) -> {
                    AppendEntriesRequestProto request = DROPPED.get();
                    if (request != null) {
                        RaftPeerId id =
                                RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
                        Division leader = Objects.requireNonNull(peers.get(id));
                        RaftPeer peer = leader.getGroup().getPeer((RaftPeerId) follower);
                        PeerConnections.disconnect(leader.getRaftServer(), Group.address(peer));
                    }
                    return true;
                });
    }

    private static AppendEntriesRequestProto requestIn(Object... arguments) {
        return Arrays.stream(arguments)
                .filter(AppendEntriesRequestProto.class::isInstance)
                .map(AppendEntriesRequestProto.class::cast)
                .findFirst()
                .orElseThrow();
    }
}
