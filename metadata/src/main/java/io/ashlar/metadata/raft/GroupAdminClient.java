package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.QueryCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.metadata.raft.client.TlsDiagnosis;
import io.ashlar.metadata.raft.leader.ProcessProbe;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries metadata peers about their group, and requests membership and leadership changes. Each
 * call opens a new connection, so it is meant for rare operations.
 */
final class GroupAdminClient {

    private static final Logger LOG = LoggerFactory.getLogger(GroupAdminClient.class);

    /**
     * The timeout of a request. It is long, because the first call to a peer on a busy machine is
     * slow.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    /** The timeout for querying all peers once, for callers that poll. */
    private static final long POLL_TIMEOUT_SECONDS = 4;

    /**
     * A peer counts as recently heard from if its last message is younger than this. The time
     * covers several heartbeats. It must be below 1 s, which is the age that a new leader reports
     * for a follower that has never replied.
     */
    private static final long HEARD_MILLIS = 900;

    private static final long ELECTION_MILLIS = 3_000;

    private final Optional<TlsFiles> tls;

    /** Whether a DNS name may be an alias of the peer that answers. */
    private final boolean allowsAliases;

    GroupAdminClient(Optional<TlsFiles> tls) {
        this(tls, true);
    }

    private GroupAdminClient(Optional<TlsFiles> tls, boolean allowsAliases) {
        this.tls = tls;
        this.allowsAliases = allowsAliases;
    }

    /**
     * Returns a client for a peer, which knows the others by their own names. It ignores an answer
     * from a peer with another name: that one has an outdated address, and may be in another
     * cluster.
     */
    static GroupAdminClient ofPeer(Optional<TlsFiles> tls) {
        return new GroupAdminClient(tls, false);
    }

    /**
     * Queries these peers, and all other peers that their configurations name. The call is slow
     * only if a peer is frozen.
     */
    Map<HostPort, GroupInfo> ask(Collection<HostPort> known) {
        return new PeerSurvey(known, this::ask).infos(POLL_TIMEOUT_SECONDS);
    }

    /** Starts querying the peers in the background, skipping those that fail a liveness probe. */
    PeerSurvey survey(Collection<HostPort> known) {
        return new PeerSurvey(known, this::probeAndAsk);
    }

    /** Runs a {@link #survey} and waits up to 4 s for its results. */
    Map<HostPort, GroupInfo> poll(Collection<HostPort> known) {
        return survey(known).infos(POLL_TIMEOUT_SECONDS);
    }

    /** Queries one peer, unless it fails a liveness probe. */
    GroupInfo probeAndAsk(HostPort peer) {
        return LivenessProbe.check(peer, tls)
                .<GroupInfo>map(unavailable -> unavailable)
                .orElseGet(() -> ask(peer));
    }

    private GroupInfo ask(HostPort address) {
        if (!ProcessProbe.listens(address)) {
            return new GroupInfo.Unavailable(PeerState.Role.UNREACHABLE, "not reached");
        }
        RaftPeerId id = Group.peerId(address);
        try (RaftClient client =
                client(
                        id,
                        Group.of(List.of(address)),
                        ClientSettings.properties(REQUEST_TIMEOUT))) {
            GroupManagementApi peer = client.getGroupManagementApi(id);
            if (!peer.list().getGroupIds().contains(Group.ID)) {
                return new GroupInfo.Empty(false);
            }
            GroupInfoReply info = peer.info(Group.ID);
            RaftPeerId answered = RaftPeerId.valueOf(info.getRoleInfoProto().getSelf().getId());
            if (!allowsAliases && !address.isLiteral() && !answered.equals(id)) {
                return new GroupInfo.Unavailable(
                        PeerState.Role.REFUSING, "its name resolves to the peer " + answered);
            }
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
        } catch (IOException | RuntimeException e) { // gRPC's exceptions are unchecked
            LOG.debug("{} did not report its group state", address, e);
            return TlsDiagnosis.of(e)
                    .<GroupInfo>map(why -> new GroupInfo.Unavailable(PeerState.Role.REFUSING, why))
                    .orElse(GroupInfo.BUSY);
        }
    }

    /**
     * Returns the peers from which a peer has heard recently. A new peer that is not a member yet
     * has no election timer. Ratis then reports that it heard from its last leader 0 ms ago, even
     * if that leader has stopped, so such a report is ignored.
     *
     * @param member whether the peer's own configuration lists it. This alone is not enough,
     *     because an old configuration may list a peer that is joining again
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

    /** Returns the level of a peer's release; empty if it does not answer. */
    OptionalInt level(HostPort address) {
        return versions(address, ClientSettings.REQUEST_TIMEOUT).stream()
                .mapToInt(Answer.Versions::level)
                .findAny();
    }

    /**
     * Queries the peers concurrently for their software versions, for up to 4 s. A peer that does
     * not answer is left out.
     */
    Map<HostPort, String> versions(Collection<HostPort> peers) {
        Map<HostPort, String> versions = new ConcurrentHashMap<>();
        CompletableFuture<?>[] queries =
                peers.stream()
                        .map(peer ->
                                CompletableFuture.runAsync(
                                        () ->
                                                versions(peer, REQUEST_TIMEOUT)
                                                        .ifPresent(own ->
                                                                versions.put(peer, own.version())),
                                        Thread.ofPlatform().daemon().name("version-" + peer)
                                                ::start))
                        .toArray(CompletableFuture<?>[]::new);
        var _ =
                CompletableFuture.allOf(queries)
                        .handle((_, failure) -> failure == null)
                        .completeOnTimeout(false, POLL_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .join();
        return Map.copyOf(versions);
    }

    private Optional<Answer.Versions> versions(HostPort address, Duration timeout) {
        if (!ProcessProbe.listens(address)) {
            return Optional.empty();
        }
        RaftPeerId id = Group.peerId(address);
        try (RaftClient client =
                client(id, Group.of(List.of(address)), ClientSettings.properties(timeout))) {
            byte[] query = QueryCodec.toBytes(new Ask.Of(new Query.ShowVersions()));
            RaftClientReply reply =
                    client.io()
                            .sendStaleRead(
                                    Message.valueOf(UnsafeByteOperations.unsafeWrap(query)), 0, id);
            return reply.isSuccess()
                            && ReplyCodec.fromBytes(
                                            reply.getMessage().getContent().asReadOnlyByteBuffer())
                                    instanceof Reply.Answered(Answer.Versions own)
                    ? Optional.of(own)
                    : Optional.empty();
        } catch (IOException | StatusRuntimeException e) {
            LOG.debug("{} did not report its release", address, e);
            return Optional.empty();
        }
    }

    /** Returns the leader's view of the group, if a leader has answered. */
    static Optional<GroupInfo.Member> leader(Map<HostPort, GroupInfo> infos) {
        return infos.values().stream()
                .filter(GroupInfo.Member.class::isInstance)
                .map(GroupInfo.Member.class::cast)
                .filter(GroupInfo.Member::leads)
                .findFirst();
    }

    /**
     * Asks the leader to change the membership, provided that the membership has not changed since
     * the leader reported it. A new peer catches up with the log before it gets a vote.
     *
     * @throws IOException if the change was refused or took more than a second; it may still
     *     complete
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
     * Asks the leader to transfer leadership. The leader accepts no changes during the transfer,
     * and stays in office if the transfer takes more than 3 s.
     *
     * @return the failure; empty if the target is now the leader
     */
    Optional<IOException> transfer(GroupInfo.Member leader, HostPort to) {
        RaftGroup group = RaftGroup.valueOf(Group.ID, leader.peers());
        try (RaftClient client =
                client(leader.id(), group, ClientSettings.properties(REQUEST_TIMEOUT))) {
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
