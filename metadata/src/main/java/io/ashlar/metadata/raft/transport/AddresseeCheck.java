package io.ashlar.metadata.raft.transport;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.codec.MarkCodec;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses requests that are meant for another peer. They arrive when this peer has received an IP
 * address that the other peer had before. Ratis does not check this: a leader would count one
 * peer's acknowledgement as two, and could overwrite the log of another cluster's peer.
 */
public final class AddresseeCheck {

    private static final Logger LOG = LoggerFactory.getLogger(AddresseeCheck.class);

    private AddresseeCheck() {}

    /** Wraps the server, to check incoming requests. */
    public static RaftServer around(RaftServer server) {
        return Proxies.of(
                RaftServer.class,
                (_, method, arguments) -> {
                    if (arguments != null && arguments[0] != null) {
                        check(server, arguments[0]);
                    }
                    return Proxies.forward(server, method, arguments);
                });
    }

    static void check(RaftServer server, Object request) throws IOException {
        Optional<RaftPeerId> addressee = addressee(request);
        if (addressee.isPresent() && !addressee.get().equals(server.getId())) {
            LOG.warn(
                    "refused a request for metadata peer {}: the sender has an outdated address",
                    addressee.get());
            throw new IOException(
                    "a request for metadata peer %s reached %s: the sender has an outdated address"
                            .formatted(addressee.get(), server.getId()));
        }
    }

    private static Optional<RaftPeerId> addressee(Object request) {
        return switch (request) {
            case AppendEntriesRequestProto append -> ofPeer(append.getServerRequest());
            case RequestVoteRequestProto vote -> ofPeer(vote.getServerRequest());
            case InstallSnapshotRequestProto snapshot -> ofPeer(snapshot.getServerRequest());
            case StartLeaderElectionRequestProto election -> ofPeer(election.getServerRequest());
            case RaftClientRequest call -> ofClient(call);
            default -> Optional.empty();
        };
    }

    private static Optional<RaftPeerId> ofPeer(RaftRpcRequestProto request) {
        return Optional.of(RaftPeerId.valueOf(request.getReplyId()));
    }

    /** A client may use an alias of a peer, so its request's server id proves nothing. */
    private static Optional<RaftPeerId> ofClient(RaftClientRequest request) {
        try {
            return Optional.ofNullable(request.getMessage())
                    .flatMap(body -> MarkCodec.addressee(body.getContent().asReadOnlyByteBuffer()))
                    .map(RaftPeerId::valueOf);
        } catch (StorageException e) {
            LOG.debug("the state machine rejects this request", e);
            return Optional.empty();
        }
    }
}
