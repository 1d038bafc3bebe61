package io.ashlar.metadata.raft.transport;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.codec.LogMark;
import io.ashlar.metadata.codec.MarkCodec;
import io.ashlar.metadata.codec.MarkCodec.Trailer;
import io.ashlar.metadata.raft.protocol.Generation;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets storage servers detect that the whole group was rolled back. Each request names the newest
 * committed entry that the server has seen ({@code SeenLogMarks}). The leader refuses the request
 * if its log lacks that entry, and otherwise adds its own newest entry to the reply. Thread-safe.
 */
public final class RollbackCheck {

    private static final Logger LOG = LoggerFactory.getLogger(RollbackCheck.class);
    private static final String KEY = RollbackCheck.class.getName();

    /**
     * The most configuration entries to skip when searching for the newest entry with an event.
     * Each election adds one configuration entry.
     */
    private static final int SEARCH = 64;

    private final ReadLease lease;
    private final Supplier<Optional<ClusterId>> tables;
    private volatile Optional<ClusterId> cluster = Optional.empty();
    private volatile Optional<LogMark> newest = Optional.empty();
    private volatile long warnedInTerm = -1;

    /** Reads the cluster's id from {@code tables} when this peer leads. */
    public RollbackCheck(ReadLease lease, Supplier<Optional<ClusterId>> tables) {
        this.lease = lease;
        this.tables = tables;
    }

    /** Adds this check to the parameters that Ratis passes to the transport factory. */
    public Parameters into(Parameters parameters) {
        parameters.put(KEY, this, RollbackCheck.class);
        return parameters;
    }

    public static Optional<RollbackCheck> in(@Nullable Parameters parameters) {
        return Optional.ofNullable(parameters).map(all -> all.get(KEY, RollbackCheck.class));
    }

    /** Wraps the server, to check incoming client requests. */
    public RaftServer around(RaftServer server) {
        return Proxies.of(
                RaftServer.class,
                (_, method, arguments) -> {
                    if (method.getName().equals("submitClientRequestAsync")) {
                        return submit(server, server, (RaftClientRequest) arguments[0]);
                    }
                    return Proxies.forward(server, method, arguments);
                });
    }

    /** Passes a request on to {@code next}, unless it is refused. */
    CompletableFuture<RaftClientReply> submit(
            RaftServer server, RaftClientAsynchronousProtocol next, RaftClientRequest request)
            throws IOException {
        Optional<Trailer> trailer = trailer(request);
        if (trailer.isEmpty() || !server.getGroupIds().iterator().hasNext()) {
            return next.submitClientRequestAsync(request);
        }
        Division division = server.getDivision(Group.ID);
        List<LogMark> seen = trailer.get().marks();
        if (missing(division, seen).isPresent()) {
            return refuse(division, request, seen);
        }
        return next.submitClientRequestAsync(request)
                .thenCompose(reply -> finish(division, request, seen, reply));
    }

    private static Optional<Trailer> trailer(RaftClientRequest request) {
        try {
            return Optional.ofNullable(request.getMessage())
                    .flatMap(body -> MarkCodec.fromBytes(body.getContent().asReadOnlyByteBuffer()));
        } catch (StorageException e) {
            LOG.debug("the state machine rejects this request", e);
            return Optional.empty();
        }
    }

    /**
     * Checks the marks again before the reply is sent, because this peer may have become the leader
     * after the request arrived.
     */
    private CompletableFuture<RaftClientReply> finish(
            Division division,
            RaftClientRequest request,
            List<LogMark> seen,
            RaftClientReply reply) {
        try {
            if (!reply.isSuccess()) {
                return CompletableFuture.completedFuture(reply);
            }
            if (missing(division, seen).isPresent()) {
                return refuse(division, request, seen);
            }
            Trailer trailer = new Trailer(newest(division).stream().toList(), Optional.empty());
            return CompletableFuture.completedFuture(
                    RaftClientReply.newBuilder()
                            .setRequest(request)
                            .setSuccess()
                            .setLogIndex(reply.getLogIndex())
                            .setCommitInfos(reply.getCommitInfos())
                            .setMessage(with(reply.getMessage().getContent(), trailer))
                            .build());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Message with(ByteString content, Trailer trailer) {
        return Message.valueOf(content.concat(ByteString.copyFrom(MarkCodec.toBytes(trailer))));
    }

    /**
     * Refuses a request, but only after confirming that this peer is still the leader. A deposed
     * leader also lacks entries without having been rolled back; it fails with an error that sends
     * the client to another peer.
     */
    private CompletableFuture<RaftClientReply> refuse(
            Division division, RaftClientRequest request, List<LogMark> seen) {
        long term = division.getInfo().getCurrentTerm();
        return lease.confirm(division)
                .thenCompose(leads -> {
                    try {
                        LogMark mark =
                                missing(division, seen)
                                        .filter(_ -> leads)
                                        .orElseThrow(() -> new IOException("no longer the leader"));
                        return CompletableFuture.completedFuture(refusal(request, mark, term));
                    } catch (IOException e) {
                        return CompletableFuture.failedFuture(e);
                    }
                });
    }

    private RaftClientReply refusal(RaftClientRequest request, LogMark mark, long term) {
        String reason =
                "the metadata group was rolled back (restored from a snapshot or copy?): it lacks entry %s of term %s, which a server has seen. Servers that have seen the entry ignore these tables and delete no data. Start the peers on their newest directories; if those are lost, make new tables with 'ashlar metadata rebuild' and 'ashlar metadata import'"
                        .formatted(mark.index(), mark.term());
        if (warnedInTerm != term) {
            warnedInTerm = term;
            LOG.error("{}", reason);
        }
        return RaftClientReply.newBuilder()
                .setRequest(request)
                .setSuccess()
                .setMessage(with(ByteString.EMPTY, new Trailer(List.of(), Optional.of(reason))))
                .build();
    }

    /**
     * Returns the server's mark for this cluster, if this peer is the leader and its log lacks the
     * marked entry.
     */
    private Optional<LogMark> missing(Division division, List<LogMark> seen) throws IOException {
        Optional<ClusterId> own = clusterOfLeader(division);
        for (LogMark mark : seen) {
            if (own.equals(Optional.of(mark.cluster())) && !includes(division, mark)) {
                return Optional.of(mark);
            }
        }
        return Optional.empty();
    }

    private boolean includes(Division division, LogMark mark) throws IOException {
        if (newest.equals(Optional.of(mark))
                || Generation.of(division.getInfo().getCurrentTerm())
                        > Generation.of(mark.term())) {
            return true;
        }
        RaftLog log = division.getRaftLog();
        if (Generation.of(division.getInfo().getCurrentTerm()) < Generation.of(mark.term())
                || mark.index() > log.getLastCommittedIndex()) {
            return false;
        }
        LogEntryProto entry = log.get(mark.index());
        return entry == null || mark(mark.cluster(), entry).equals(mark); // null: purged
    }

    private Optional<ClusterId> clusterOfLeader(Division division) {
        if (!division.getInfo().isLeaderReady()) {
            return Optional.empty();
        }
        if (cluster.isEmpty()) {
            cluster = tables.get();
        }
        return cluster;
    }

    /**
     * Returns the mark of the newest committed entry. Configuration entries are skipped, because an
     * address change rewrites them.
     */
    private Optional<LogMark> newest(Division division) throws IOException {
        Optional<ClusterId> own = clusterOfLeader(division);
        RaftLog log = division.getRaftLog();
        long committed = log.getLastCommittedIndex();
        for (long index = committed; own.isPresent() && index > committed - SEARCH; index--) {
            Optional<LogMark> known = newest;
            if (known.isPresent() && known.get().index() == index) {
                return known;
            }
            LogEntryProto entry = index < 0 ? null : log.get(index);
            if (entry == null) {
                break;
            }
            if (entry.hasStateMachineLogEntry()) {
                known = Optional.of(mark(own.get(), entry));
                newest = known;
                return known;
            }
        }
        return Optional.empty();
    }

    private static LogMark mark(ClusterId cluster, LogEntryProto entry) {
        StateMachineLogEntryProto content = entry.getStateMachineLogEntry();
        CRC32C sum = new CRC32C();
        sum.update(content.getClientId().asReadOnlyByteBuffer());
        sum.update(content.getLogData().asReadOnlyByteBuffer());
        return new LogMark(cluster, entry.getTerm(), entry.getIndex(), (int) sum.getValue());
    }
}
