package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.QueryCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.metadata.raft.client.TlsDiagnosis;
import io.ashlar.metadata.raft.leader.PeerReconnect;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.client.api.GroupManagementApi;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks metadata peers about their group, and has the group changed. Each call connects anew: it is
 * for the rare moments in which a peer comes or goes.
 */
final class GroupAdminClient {

    private static final Logger LOG = LoggerFactory.getLogger(GroupAdminClient.class);

    /** With a peer that accepts connections: a first call on a busy machine takes long. */
    private static final TimeDuration REQUEST_TIMEOUT = TimeDuration.valueOf(10, TimeUnit.SECONDS);

    /** With all of them, for who asks again and again. */
    private static final long POLL_TIMEOUT_SECONDS = 4;

    /** Two heartbeats at rest. A new leader starts with a second for a follower it never heard. */
    private static final long HEARD_MILLIS = 900;

    private static final long ELECTION_MILLIS = 3_000;

    private final Optional<TlsFiles> tls;

    GroupAdminClient(Optional<TlsFiles> tls) {
        this.tls = tls;
    }

    /** Asks these peers, and those that their logs name; takes long only if one is frozen. */
    Map<HostPort, GroupInfo> ask(Collection<HostPort> known) {
        return new PeerSurvey(known, this::ask).infos(POLL_TIMEOUT_SECONDS);
    }

    /** The same for people: without waiting, and whoever does not greet is not asked. */
    PeerSurvey survey(Collection<HostPort> known) {
        return new PeerSurvey(known, this::probeAndAsk);
    }

    /** What they all have said after a moment, and those that their logs name. */
    Map<HostPort, GroupInfo> poll(Collection<HostPort> known) {
        return survey(known).infos(POLL_TIMEOUT_SECONDS);
    }

    /** Asks one; whoever does not greet is not asked. */
    GroupInfo probeAndAsk(HostPort peer) {
        return LivenessProbe.check(peer, tls)
                .<GroupInfo>map(unavailable -> unavailable)
                .orElseGet(() -> ask(peer));
    }

    private GroupInfo ask(HostPort address) {
        if (!PeerReconnect.listens(address)) {
            return new GroupInfo.Unavailable(PeerState.Role.UNREACHABLE, "not reached");
        }
        RaftPeerId id = Group.peerId(address);
        RaftProperties longTimeout = ClientSettings.properties();
        RaftClientConfigKeys.Rpc.setRequestTimeout(longTimeout, REQUEST_TIMEOUT);
        try (RaftClient client = client(id, Group.of(List.of(address)), longTimeout)) {
            GroupManagementApi peer = client.getGroupManagementApi(id);
            if (!peer.list().getGroupIds().contains(Group.ID)) {
                return new GroupInfo.Empty(false);
            }
            GroupInfoReply info = peer.info(Group.ID);
            LogInfoProto log = info.getLogInfoProto();
            return log.hasLastEntry() || log.hasLastSnapshot()
                    ? new GroupInfo.Member(
                            id,
                            info.getRoleInfoProto().getRole() == RaftPeerRole.LEADER,
                            List.copyOf(info.getGroup().getPeers()),
                            new GroupInfo.LogIndexes(
                                    log.getCommitted().getIndex(),
                                    Math.max(
                                            log.getLastEntry().getIndex(),
                                            log.getLastSnapshot().getIndex())),
                            heard(info.getRoleInfoProto(), info.getGroup().getPeer(id) != null))
                    : new GroupInfo.Empty(true);
        } catch (IOException | RuntimeException e) { // gRPC's
            LOG.debug("{} did not report its group state", address, e);
            return TlsDiagnosis.of(e)
                    .<GroupInfo>map(why -> new GroupInfo.Unavailable(PeerState.Role.REFUSING, why))
                    .orElse(GroupInfo.BUSY);
        }
    }

    /**
     * The peers that this one has heard from recently. Until a new peer is admitted it has no
     * election timer, and Ratis reports 0 ms for its last leader, even if that has stopped.
     *
     * @param member whether its own configuration lists it; an old one may list a new peer, too
     */
    static Set<RaftPeerId> heard(RoleInfoProto role, boolean member) {
        return Stream.concat(
                        role.getLeaderInfo().getFollowerInfoList().stream(),
                        Stream.of(role.getFollowerInfo().getLeaderInfo())
                                .filter(rpc -> member && rpc.getLastRpcElapsedTimeMs() > 0))
                .filter(rpc -> !rpc.getId().getId().isEmpty())
                .filter(rpc -> rpc.getLastRpcElapsedTimeMs() < HEARD_MILLIS)
                .map(rpc -> RaftPeerId.valueOf(rpc.getId().getId()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * The level of the log that a peer can apply; empty if it does not answer. One of the first
     * version does not understand the question, and says that it does not lead.
     */
    OptionalInt featureLevel(HostPort address) {
        if (!PeerReconnect.listens(address)) {
            return OptionalInt.empty();
        }
        RaftPeerId id = Group.peerId(address);
        try (RaftClient client =
                client(id, Group.of(List.of(address)), ClientSettings.properties())) {
            Message request =
                    Message.valueOf(
                            UnsafeByteOperations.unsafeWrap(
                                    QueryCodec.toBytes(new Ask.Abilities())));
            RaftClientReply reply = client.io().sendStaleRead(request, 0, id);
            return reply.isSuccess()
                            && ReplyCodec.fromBytes(
                                            reply.getMessage().getContent().asReadOnlyByteBuffer())
                                    instanceof Reply.Answered(Answer.Abilities(int events))
                    ? OptionalInt.of(events)
                    : OptionalInt.of(1);
        } catch (IOException | StatusRuntimeException e) {
            LOG.debug("{} did not report its feature level", address, e);
            return OptionalInt.empty();
        }
    }

    /** The group as its leader has it, if one was found. */
    static Optional<GroupInfo.Member> leader(Map<HostPort, GroupInfo> infos) {
        return infos.values().stream()
                .filter(GroupInfo.Member.class::isInstance)
                .map(GroupInfo.Member.class::cast)
                .filter(GroupInfo.Member::leads)
                .findFirst();
    }

    /**
     * Has the leader change the group, if it still is what it was. A peer that is new has caught up
     * with the log before it counts.
     *
     * @throws IOException if that was refused, or has not happened within a second; it may yet
     */
    void change(GroupInfo.Member leader, List<RaftPeer> wanted) throws IOException {
        RaftGroup group = RaftGroup.valueOf(Group.ID, leader.peers());
        try (RaftClient client = client(leader.id(), group, ClientSettings.properties())) {
            client.admin()
                    .setConfiguration(
                            SetConfigurationRequest.Arguments.newBuilder()
                                    .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                                    .setServersInCurrentConf(leader.peers())
                                    .setServersInNewConf(wanted)
                                    .build());
        }
    }

    /**
     * Has the leader give its place to another peer. It takes no changes until that has it, or for
     * as long as an election may take; then it leads on.
     *
     * @return why that one does not lead; empty if it does
     */
    Optional<IOException> transfer(GroupInfo.Member leader, HostPort to) {
        RaftGroup group = RaftGroup.valueOf(Group.ID, leader.peers());
        RaftProperties longTimeout = ClientSettings.properties();
        RaftClientConfigKeys.Rpc.setRequestTimeout(longTimeout, REQUEST_TIMEOUT);
        try (RaftClient client = client(leader.id(), group, longTimeout)) {
            client.admin().transferLeadership(Group.peerId(to), leader.id(), ELECTION_MILLIS);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }

    private RaftClient client(RaftPeerId first, RaftGroup group, RaftProperties properties) {
        return RaftClient.newBuilder()
                .setProperties(properties)
                .setParameters(ClientSettings.parameters(tls))
                .setRaftGroup(group)
                .setLeaderId(first)
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
    }
}
