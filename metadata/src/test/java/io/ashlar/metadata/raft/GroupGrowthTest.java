package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.storage.Disk;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs peers with {@link JoinPolicy.Automatic}, whose record of the group is never updated. */
class GroupGrowthTest {

    private final List<HostPort> addresses = TestGroup.freeAddresses(4);
    private final List<PeerAddress> machines =
            IntStream.range(0, 4)
                    .mapToObj(i -> new PeerAddress("m" + i, addresses.get(i)))
                    .toList();
    private final Map<Integer, MetadataPeer> running = new HashMap<>();
    private final GroupAdminClient admin = new GroupAdminClient(Optional.empty());
    @TempDir private Path directory;

    @AfterEach
    void stop() {
        running.values().parallelStream().forEach(MetadataPeer::close);
    }

    private JoinPolicy policy(int peer, int listed) {
        return new JoinPolicy.Automatic(
                addresses.get(peer),
                () -> new ListedPeers(addresses.subList(0, 1), machines.subList(0, listed)));
    }

    private void start(int peer, int listed) {
        PeerAddress self = machines.get(peer);
        PeerConfig config = PeerConfig.of(self.id(), self.toString(), directory.resolve(self.id()));
        running.put(
                peer,
                MetadataPeer.start(
                        config, policy(peer, listed), (why, cause) -> fail(why, cause), Disk.REAL));
    }

    private void awaitMembers(int count) {
        TestGroup.await(
                TestGroup.START,
                () ->
                        running.values().stream().filter(MetadataPeer::isMember).count() == count
                                && GroupAdminClient.leader(admin.poll(addresses))
                                        .filter(leader -> leader.peers().size() == count)
                                        .isPresent());
    }

    @Test
    void twoOfThreeStandbysJoinAndTheThirdReplacesARemovedPeer() {
        start(0, 1);
        awaitMembers(1);
        List.of(1, 2, 3).forEach(peer -> start(peer, 4));
        awaitMembers(3);

        Objects.requireNonNull(running.remove(0)).close();
        var _ = new Membership(addresses, Optional.empty()).remove(addresses.getFirst(), false);
        awaitMembers(3);
    }

    @Test
    void aGroupNeverGrowsToTwoOrFour() {
        JoinPolicy last = policy(3, 4);
        HostPort other = addresses.get(2);
        Map<HostPort, GroupInfo> waiting = Map.of(other, new GroupInfo.Empty(true));
        GroupInfo former =
                new GroupInfo.Member(
                        Group.peerId(other),
                        false,
                        List.of(Group.peer(other)),
                        new GroupInfo.LogIndexes(9, 9),
                        Set.of());
        for (GroupInfo unfit : List.of(GroupInfo.BUSY, new GroupInfo.Empty(false), former)) {
            assertEquals(List.of(), last.additions(addresses.subList(0, 1), Map.of(other, unfit)));
        }
        assertEquals(
                List.of(addresses.get(3), other), last.additions(addresses.subList(0, 1), waiting));
        assertEquals(List.of(addresses.get(3)), last.additions(addresses.subList(0, 2), waiting));
        assertEquals(List.of(), last.additions(addresses.subList(0, 3), waiting));
        assertTrue(policy(1, 2).isIdle());
    }

    @Test
    void theFirstMachineFormsNoSecondGroupAfterLosingItsDisk() {
        assertTrue(policy(0, 1).mayForm());
        assertFalse(policy(0, 2).mayForm());
    }
}
