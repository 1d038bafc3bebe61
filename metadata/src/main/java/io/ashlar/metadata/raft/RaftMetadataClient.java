package io.ashlar.metadata.raft;

import com.codahale.metrics.Meter;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.BatchCodec;
import io.ashlar.metadata.codec.QueryCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.raft.client.CallDeadline;
import io.ashlar.metadata.raft.client.FailoverClientRpc;
import io.ashlar.metadata.raft.client.HeartbeatSender;
import io.ashlar.metadata.raft.client.RequestBatcher;
import io.ashlar.metadata.raft.client.RequestGate;
import io.ashlar.metadata.raft.client.RequestGate.Kind;
import io.ashlar.metadata.raft.client.SeenLogMarks;
import io.ashlar.metadata.raft.client.TlsDiagnosis;
import io.ashlar.metadata.raft.protocol.ByteStreams;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * The metadata group as seen from anywhere: finds the leader, follows it, and repeats what a leader
 * change interrupted until the call's time is over. For any number of threads.
 */
public final class RaftMetadataClient implements MetadataClient {

    /** How long a call may take unless told otherwise. */
    public static final Duration DEFAULT_LIMIT = Duration.ofSeconds(10);

    /** How often a command is planned anew because others got in between. */
    private static final int MAX_PLANS = 64;

    /** Between the rounds of a read that the located leader does not answer. */
    private static final Duration FIRST_RETRY = Duration.ofMillis(10);

    private static final Duration LONGEST_RETRY = Duration.ofMillis(250);

    private static final Message LOCATE = message(QueryCodec.toBytes(new Ask.Locate()));

    private final List<HostPort> peers;
    private final CallDeadline limit;
    private final RequestGate gate;
    private final Optional<SeenLogMarks> seen;
    private final FailoverClientRpc rpc;
    private final RaftClient client;
    private final HeartbeatSender heartbeats;
    private final RequestBatcher<Command> writes = new RequestBatcher<>(this::write);
    private final RequestBatcher<Ask> reads = new RequestBatcher<>(this::readAll);
    private volatile Optional<Meter> requests = Optional.empty();

    /** A client that talks plainly. */
    public RaftMetadataClient(List<HostPort> peers, Duration limit) {
        this(peers, limit, Optional.empty());
    }

    /**
     * A client of the group with these peers; one that answers is enough. Connects when used.
     *
     * @param limit how long a call may take, about
     * @param tls needed if the group talks over TLS
     */
    public RaftMetadataClient(List<HostPort> peers, Duration limit, Optional<TlsFiles> tls) {
        this(peers, limit, tls, Optional.empty());
    }

    private RaftMetadataClient(
            List<HostPort> peers,
            Duration limit,
            Optional<TlsFiles> tls,
            Optional<SeenLogMarks> seen) {
        this.seen = seen;
        this.peers = List.copyOf(peers);
        this.limit = new CallDeadline(limit);
        this.gate = new RequestGate(this.limit);
        ClientId id = ClientId.randomId();
        this.rpc =
                new FailoverClientRpc(
                        id,
                        ClientSettings.properties(),
                        tls,
                        () -> requests.ifPresent(Meter::mark),
                        seen);
        this.heartbeats =
                new HeartbeatSender(tls, HeartbeatSender.TIMEOUT, this.limit::isSilent, seen);
        this.client =
                RaftClient.newBuilder()
                        .setClientId(id)
                        .setClientRpc(rpc)
                        .setProperties(ClientSettings.properties())
                        .setRaftGroup(Group.of(peers))
                        .setRetryPolicy(gate)
                        .build();
    }

    /**
     * The client of a storage server. It remembers in the server's directory how far the tables
     * have come. Calls to a group with older tables fail with {@code UNAVAILABLE} and have no
     * effect.
     *
     * @throws StorageException {@code IO} if that record cannot be read
     */
    public static RaftMetadataClient ofServer(
            List<HostPort> peers, Optional<TlsFiles> tls, Path directory) {
        return new RaftMetadataClient(
                peers, DEFAULT_LIMIT, tls, Optional.of(new SeenLogMarks(directory)));
    }

    /**
     * A client with the default limit.
     *
     * @param peers as {@code host:port,host:port,...}
     * @throws IllegalArgumentException if that is no list of addresses
     */
    public static RaftMetadataClient connect(String peers) {
        return new RaftMetadataClient(
                Arrays.stream(peers.split(",", -1))
                        .map(String::strip)
                        .map(HostPort::parse)
                        .toList(),
                DEFAULT_LIMIT);
    }

    /** Loads the transport's native code ahead of its first use, so that a server starts sooner. */
    public static void link() {
        var _ = ByteStreams.channel("localhost:1", Optional.empty()); // a builder connects nowhere
    }

    /** Counts each request from now on, retries included, but for heartbeats on their stream. */
    public void countIn(Metrics metrics) {
        requests = Optional.of(metrics.registry().meter("metadata.client.requests"));
    }

    @Override
    public Answer submit(Command command) {
        limit.begin();

        boolean batching = RequestBatcher.accepts(command);
        for (int plans = 0; plans < MAX_PLANS; plans++) {
            Optional<Reply> batched = batching ? writes.send(command) : Optional.empty();
            Reply reply = batched.orElseGet(() -> write(List.of(command)).getFirst());
            if (reply instanceof Reply.Unchanged) {
                batching = false; // a leader of an earlier version says so of every batch
                reply = read(new Ask.Decide(command));
            }
            if (reply instanceof Reply.Answered(Answer answer)) {
                return answer;
            }
            pauseBriefly();
        }
        return new Answer.Rejected(
                ErrorCode.CONFLICT, "concurrent changes conflicted with this command; try again");
    }

    /** For a moment, so that those who were in each other's way do not meet again. */
    private static void pauseBriefly() {
        LockSupport.parkNanos(
                ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toNanos(20)));
    }

    @Override
    public Answer ask(Query query) {
        if (!(query instanceof Query.Heartbeat heartbeat)) {
            return call(query);
        }
        return heartbeats.send(heartbeat).orElseGet(() -> findLeaderWith(heartbeat));
    }

    /** Returns zero: this client has no idle mode, so the server sends every heartbeat itself. */
    @Override
    @SuppressWarnings("deprecation")
    public Duration rest(Holder process, Runnable wake) {
        return Duration.ZERO;
    }

    /** Does nothing: this client never repeats a heartbeat. */
    @Override
    @SuppressWarnings("deprecation")
    public void endRest() {}

    private Answer findLeaderWith(Query.Heartbeat heartbeat) {
        Answer answer = call(heartbeat);
        rpc.address(client.getLeaderId()).ifPresent(peer -> heartbeats.answeredBy(peer, heartbeat));
        return answer;
    }

    private Answer call(Query query) {
        limit.begin();
        return switch (read(new Ask.Of(query))) {
            case Reply.Answered(Answer answer) -> answer;
            case Reply.Stale(), Reply.Elsewhere(), Reply.Unchanged() ->
                    throw new StorageException(
                            ErrorCode.WRONG_VERSION, "the metadata group does not know " + query);
        };
    }

    /** The replies to the first commands, at least to one. */
    private List<Reply> write(List<Command> commands) {
        Message message = message(BatchCodec.ofCommands(commands));
        while (true) {
            try {
                RaftClientReply reply = gate.call(Kind.ORDINARY, () -> client.io().send(message));
                ByteBuffer replies = content(reply);
                gate.answered();
                return BatchCodec.replies(replies, commands.size());
            } catch (StateMachineException e) {
                if (e.getCause() instanceof Unchanged) {
                    return Collections.nCopies(commands.size(), new Reply.Unchanged());
                }
                throw unavailable(e);
            } catch (LeaderSteppingDownException e) {
                // It did nothing; its successor will. Ratis does not retry this by itself.
                if (limit.isExpired()) {
                    throw unavailable(e);
                }
                pauseBriefly();
            } catch (IOException e) {
                throw unavailable(e);
            }
        }
    }

    private Reply read(Ask ask) {
        Optional<Reply> batched = RequestBatcher.accepts(ask) ? reads.send(ask) : Optional.empty();
        return batched.orElseGet(() -> readAll(List.of(ask)).getFirst());
    }

    /** Reads at the leader: a peer that only follows says so, and then it is located first. */
    private List<Reply> readAll(List<Ask> asks) {
        Message message = message(BatchCodec.ofAsks(asks));
        Kind kind = kindOf(asks.getFirst());
        Backoff backoff = new Backoff(FIRST_RETRY, LONGEST_RETRY);
        for (int round = 0; ; round++) {
            IOException failure;
            try {
                RaftClientReply reply = gate.call(kind, () -> client.io().sendReadOnly(message));
                List<Reply> replies = BatchCodec.answers(content(reply));
                if (!(replies.getFirst() instanceof Reply.Elsewhere)) {
                    gate.answered();
                    return replies;
                }
                failure = new IOException("the peer that answered does not lead");
            } catch (IOException e) {
                failure = e;
            }
            if (limit.isExpired()) {
                throw unavailable(failure);
            }
            if (round > 0) { // a leader can be located and still refuse reads
                LockSupport.parkNanos(backoff.next().toNanos());
            }
            try {
                var _ = gate.call(kind, () -> client.io().sendReadOnlyNonLinearizable(LOCATE));
            } catch (IOException e) {
                throw unavailable(e);
            }
        }
    }

    private static Kind kindOf(Ask ask) {
        return switch (ask) {
            case Ask.Of(Query.Heartbeat _) -> Kind.HEARTBEAT;
            case Ask.Of(Query.AwaitSnapshots _) -> Kind.LONG_POLL;
            case Ask.Of _, Ask.Decide _, Ask.Locate _, Ask.Abilities _ -> Kind.ORDINARY;
        };
    }

    private static ByteBuffer content(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException("the metadata group refused", reply.getException());
        }
        return reply.getMessage().getContent().asReadOnlyByteBuffer();
    }

    private static Message message(byte[] bytes) {
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes));
    }

    private StorageException unavailable(IOException e) {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                TlsDiagnosis.of(e)
                        .map(why ->
                                "%s: the metadata group at %s does not answer"
                                        .formatted(why, peers))
                        .orElseGet(() ->
                                "the metadata group at %s does not answer: check that a majority of its peers runs, and all of them at its first start (%s)"
                                        .formatted(peers, origin(e))),
                e);
    }

    /**
     * What went wrong, in words. Ratis prints requests, bytes and all, and the names of its
     * classes; gRPC how long it waited, to the nanosecond.
     */
    private static String origin(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).contains("Connection refused")) {
                return "connection refused";
            }
        }
        return "no answer in time";
    }

    @Override
    public void close() {
        heartbeats.close();
        try {
            client.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            gate.close();
            seen.ifPresent(SeenLogMarks::close);
        }
    }
}
