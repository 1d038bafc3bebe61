package io.ashlar.metadata.raft.client;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.codec.MarkCodec;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The client's transport, which can reach the group through any peer that it has ever seen. It
 * works around limits of Ratis' own client. That client fails a call when it reaches a peer that
 * has not joined the group yet, or when another call resets their connection. It also remembers
 * only the peers of the latest configuration, so once the group has shrunk to a single peer, it
 * would never find the other peers again.
 */
public final class FailoverClientRpc implements RaftClientRpc {

    /** Ratis calls the transport on the caller's thread, but does not say for which call. */
    private static final ScopedValue<ReadTimeouts> READ = ScopedValue.newInstance();

    private final Function<RaftProperties, RaftClientRpc> transports;
    private final RaftClientRpc delegate;
    private final Map<RaftPeerId, RaftPeer> knownPeers = new ConcurrentHashMap<>();

    /** The members that the group's replies list, and whether each one's address is a DNS name. */
    private final Map<RaftPeerId, Boolean> hasDnsName = new ConcurrentHashMap<>();

    private final Runnable beforeSend;
    private final Supplier<List<HostPort>> listed;
    private final Optional<SeenLogMarks> seen;
    private volatile boolean closed;

    /**
     * Creates a transport that calls {@code beforeSend} before each attempt, and also tries the
     * {@code listed} peers after a failed one.
     */
    public FailoverClientRpc(
            ClientId client,
            RaftProperties properties,
            Optional<TlsFiles> tls,
            Runnable beforeSend,
            Supplier<List<HostPort>> listed,
            Optional<SeenLogMarks> seen) {
        this(grpc(client, tls), properties, beforeSend, listed, seen);
    }

    FailoverClientRpc(
            Function<RaftProperties, RaftClientRpc> transports,
            RaftProperties properties,
            Runnable beforeSend,
            Supplier<List<HostPort>> listed,
            Optional<SeenLogMarks> seen) {
        this.listed = listed;
        this.seen = seen;
        this.beforeSend = beforeSend;
        this.transports = transports;
        this.delegate = transports.apply(properties);
    }

    private static Function<RaftProperties, RaftClientRpc> grpc(
            ClientId client, Optional<TlsFiles> tls) {
        GrpcFactory factory = new GrpcFactory(ClientSettings.parameters(tls));
        return settings -> factory.newRaftClientRpc(client, settings);
    }

    /** Returns a read whose attempts get more time if they keep timing out at one peer. */
    public static <T> RequestGate.Call<T> allowingSlowLeader(
            CallDeadline deadline, RequestGate.Call<T> read) {
        ReadTimeouts timeouts = new ReadTimeouts(deadline);
        return () -> ScopedValue.where(READ, timeouts).call(read::run);
    }

    @Override
    public RaftClientReply sendRequest(RaftClientRequest request) throws IOException {
        if (closed) { // Ratis would log a stack trace for each caller
            throw new AlreadyClosedException("the client is closed");
        }
        beforeSend.run();
        try {
            RaftClientReply reply = send(request);
            Optional<NotLeaderException> elsewhere =
                    Optional.ofNullable(reply).map(RaftClientReply::getNotLeaderException);
            return elsewhere.isPresent()
                    ? redirect(
                            request,
                            elsewhere.get().getSuggestedLeader(),
                            elsewhere.get().getPeers())
                    : reply;
        } catch (IOException e) {
            List<RaftPeer> peers = listed.get().stream().map(Group::peer).toList();
            if (!knownPeers.values().containsAll(peers)) {
                // Ratis' client learns of peers only from a redirect.
                return redirect(request, null, peers);
            }
            throw retriable(request.getServerId(), e);
        }
    }

    /** Wraps the transient failures that Ratis' client would not retry. */
    private IOException retriable(RaftPeerId peer, IOException failure) {
        return switch (failure) {
            case GroupMismatchException _ ->
                    new IOException(peer + " is not in the group yet", failure);
            case AlreadyClosedException _ when !closed ->
                    new IOException("another call has reset the connection to " + peer, failure);
            default -> failure;
        };
    }

    private RaftClientReply send(RaftClientRequest request) throws IOException {
        RaftClientReply reply =
                READ.isBound()
                        ? READ.get()
                                .attempt(
                                        request.getServerId(),
                                        timeout -> exchange(request, timeout))
                        : exchange(request, Optional.empty());
        if (reply != null) {
            reply.getCommitInfos().forEach(member -> learn(member.getServer()));
            if (reply.isSuccess()) {
                seen.ifPresent(marks -> marks.accept(reply.getMessage().getContent()));
            }
        }
        return reply;
    }

    /** A transport of Ratis has one timeout, so a request with another needs its own. */
    private RaftClientReply exchange(RaftClientRequest request, Optional<Duration> timeout)
            throws IOException {
        if (timeout.isEmpty()) {
            return delegate.sendRequest(withTrailers(request));
        }
        try (RaftClientRpc own = transports.apply(ClientSettings.properties(timeout.get()))) {
            own.addRaftPeers(knownPeers.values());
            return own.sendRequest(withTrailers(request));
        }
    }

    private void learn(RaftPeerProto member) {
        if (!member.getAddress().isEmpty()) {
            hasDnsName.computeIfAbsent(
                    RaftPeerId.valueOf(member.getId()),
                    _ -> !HostPort.parse(member.getAddress()).isLiteral());
        }
    }

    /**
     * Returns the trailer that makes every other peer refuse a request, in case DNS still gives an
     * address that has passed to a peer of another cluster. It is empty for an IP address, and for
     * a name that is not known to be a member's own, because that may be an alias.
     */
    public ByteString addressedTo(RaftPeerId peer) {
        return hasDnsName.getOrDefault(peer, false)
                ? ByteString.copyFrom(MarkCodec.addressedTo(peer.toString()))
                : ByteString.EMPTY;
    }

    private RaftClientRequest withTrailers(RaftClientRequest request) {
        ByteString addressee = addressedTo(request.getServerId());
        if (seen.isEmpty() && addressee.isEmpty()) {
            return request;
        }
        ByteString content = request.getMessage().getContent().concat(addressee);
        return RaftClientRequest.newBuilder()
                .setClientId(request.getClientId())
                .setServerId(request.getServerId())
                .setGroupId(request.getRaftGroupId())
                .setCallId(request.getCallId())
                .setRepliedCallIds(request.getRepliedCallIds())
                .setType(request.getType())
                .setMessage(
                        Message.valueOf(seen.map(marks -> marks.attachTo(content)).orElse(content)))
                .build();
    }

    /** Returns a redirect that names these peers and all that were known before. */
    private RaftClientReply redirect(
            RaftClientRequest request, @Nullable RaftPeer leader, Collection<RaftPeer> peers) {
        addRaftPeers(peers);
        return RaftClientReply.newBuilder()
                .setRequest(request)
                .setException(
                        new NotLeaderException(
                                RaftGroupMemberId.valueOf(request.getServerId(), Group.ID),
                                leader,
                                knownPeers()))
                .build();
    }

    List<RaftPeer> knownPeers() {
        return List.copyOf(knownPeers.values());
    }

    public Optional<String> address(RaftPeerId peer) {
        return Optional.ofNullable(knownPeers.get(peer)).map(RaftPeer::getAddress);
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        peers.forEach(peer -> knownPeers.put(peer.getId(), peer));
        delegate.addRaftPeers(peers);
    }

    @Override
    public boolean handleException(RaftPeerId server, Throwable failure, boolean reconnect) {
        return delegate.handleException(server, failure, reconnect);
    }

    @Override
    public boolean shouldReconnect(Throwable failure) {
        return delegate.shouldReconnect(failure);
    }

    @Override
    public void close() throws IOException {
        closed = true;
        delegate.close();
    }
}
