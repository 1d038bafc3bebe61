package io.ashlar.metadata.raft;

import com.codahale.metrics.Meter;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.AbridgedViews;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.BatchCodec;
import io.ashlar.metadata.codec.MarkCodec;
import io.ashlar.metadata.codec.QueryCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.raft.client.CallDeadline;
import io.ashlar.metadata.raft.client.FailoverClientRpc;
import io.ashlar.metadata.raft.client.HeartbeatSender;
import io.ashlar.metadata.raft.client.LeaderQueries;
import io.ashlar.metadata.raft.client.RatisClients;
import io.ashlar.metadata.raft.client.RequestBatcher;
import io.ashlar.metadata.raft.client.RequestGate;
import io.ashlar.metadata.raft.client.RequestGate.Kind;
import io.ashlar.metadata.raft.client.SeenLogMarks;
import io.ashlar.metadata.raft.client.TlsDiagnosis;
import io.ashlar.metadata.raft.protocol.ByteStreams;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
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
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * The client of the metadata group. It finds the leader, and finds the new one after an election. A
 * call that a leader change interrupts is retried until its deadline. Thread-safe.
 */
public final class RaftMetadataClient implements MetadataClient {

    /** The default deadline of a call. */
    public static final Duration DEFAULT_LIMIT = Duration.ofSeconds(10);

    /** How often a command is planned again after conflicts with concurrent changes. */
    private static final int MAX_PLANS = 64;

    /** The backoff between attempts of a read that the located leader does not answer. */
    private static final Duration FIRST_RETRY = Duration.ofMillis(10);

    private static final Duration LONGEST_RETRY = Duration.ofMillis(250);

    /** The person at the keyboard, whom sudo remembers. */
    private static final String USER =
            System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name"));

    private static final Message LOCATE =
            Message.valueOf(ByteString.copyFrom(QueryCodec.toBytes(new Ask.Locate())));

    private final List<HostPort> peers;
    private final CallDeadline limit;
    private final RequestGate gate;
    private final Optional<SeenLogMarks> seen;
    private final FailoverClientRpc rpc;
    private final RatisClients clients;
    private final HeartbeatSender heartbeats;
    private final RequestBatcher<Command> writes = new RequestBatcher<>(this::write);
    private final RequestBatcher<Ask> reads = new RequestBatcher<>(this::readAll);
    private volatile Optional<Meter> requests = Optional.empty();
    private volatile ByteString trailer =
            ByteString.copyFrom(MarkCodec.ofSender(false))
                    .concat(ByteString.copyFrom(MarkCodec.ofUser(USER, Optional.empty())));

    /** Creates a client without TLS. */
    public RaftMetadataClient(List<HostPort> peers, Duration limit) {
        this(peers, limit, Optional.empty());
    }

    /**
     * Creates a client, which connects on first use. One reachable peer is enough to find the
     * group.
     *
     * @param limit the approximate deadline of each call
     * @param tls the TLS files, which are required if the group uses TLS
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
                        () -> ListedPeers.read(tls).possible(),
                        seen);
        this.heartbeats =
                new HeartbeatSender(tls, HeartbeatSender.TIMEOUT, this.limit::isSilent, seen);
        this.clients = new RatisClients(id, peers, rpc, gate);
    }

    /**
     * Creates the client of a storage server. The client records, in the server's directory, the
     * newest log entry that it has seen. If the group later lacks this entry, it was rolled back,
     * and calls fail with {@code UNAVAILABLE} and have no effect.
     *
     * @throws StorageException {@code IO} if the recorded entry cannot be read
     */
    public static RaftMetadataClient ofServer(
            List<HostPort> peers, Optional<TlsFiles> tls, Path directory) {
        return new RaftMetadataClient(
                        peers, DEFAULT_LIMIT, tls, Optional.of(new SeenLogMarks(directory)))
                .limitedTo(ProcessRole.SERVER);
    }

    /**
     * Creates a client with the default deadline.
     *
     * @param peers the addresses of the group's peers, as {@code host:port,host:port,...}
     * @throws IllegalArgumentException if the list is malformed
     */
    public static RaftMetadataClient connect(String peers) {
        return new RaftMetadataClient(
                Arrays.stream(peers.split(",", -1))
                        .map(String::strip)
                        .map(HostPort::parse)
                        .toList(),
                DEFAULT_LIMIT);
    }

    /** Makes this client ask for {@link AbridgedViews} from now on, and returns it. */
    public RaftMetadataClient abridgingViews() {
        trailer = trailer.concat(ByteString.copyFrom(MarkCodec.ofSender(true)));
        return this;
    }

    @Override
    public RaftMetadataClient limitedTo(ProcessRole role) {
        trailer = trailer.concat(ByteString.copyFrom(MarkCodec.ofUser("", Optional.of(role))));
        return this;
    }

    /** Preloads the transport's native library, so that a server starts sooner. */
    public static void link() {
        var _ = ByteStreams.channel("localhost:1", Optional.empty()); // a builder does not connect
    }

    /** Counts every request from now on, including retries but not streamed heartbeats. */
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
                batching = false; // one command that cannot be planned causes this for its batch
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

    /** Sleeps for up to 20 ms at random, so that conflicting callers do not collide again. */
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

    private Answer findLeaderWith(Query.Heartbeat heartbeat) {
        Answer answer = call(heartbeat);
        RaftPeerId leader = clients.leader();
        rpc.address(leader)
                .ifPresent(peer -> heartbeats.answeredBy(peer, rpc.addressedTo(leader), heartbeat));
        return answer;
    }

    private Answer call(Query query) {
        limit.begin();
        return switch (LeaderQueries.ask(query, this::read)) {
            case Reply.Answered(Answer answer) -> answer;
            case Reply.Stale(), Reply.Elsewhere(), Reply.Unchanged() ->
                    throw new StorageException(
                            ErrorCode.WRONG_VERSION, "the metadata group does not know " + query);
        };
    }

    /** Sends commands, and returns the replies to the first one or more of them. */
    private List<Reply> write(List<Command> commands) {
        Message message = request(BatchCodec.ofCommands(commands));
        while (true) {
            try {
                RaftClientReply reply =
                        gate.call(Kind.ORDINARY, () -> clients.next().io().send(message));
                ByteBuffer replies = content(reply);
                gate.answered();
                return BatchCodec.replies(replies, commands.size());
            } catch (StateMachineException e) {
                if (e.getCause() instanceof Unchanged) {
                    return Collections.nCopies(commands.size(), new Reply.Unchanged());
                }
                throw unavailable(e);
            } catch (LeaderSteppingDownException e) {
                // The command had no effect, and Ratis does not retry it with the next leader.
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

    /** Reads from the leader. If a follower replies instead, locates the leader and retries. */
    private List<Reply> readAll(List<Ask> asks) {
        Message message = request(BatchCodec.ofAsks(asks));
        Kind kind = kindOf(asks.getFirst());
        RequestGate.Call<RaftClientReply> send = () -> clients.next().io().sendReadOnly(message);
        RequestGate.Call<RaftClientReply> read =
                kind == Kind.ORDINARY ? FailoverClientRpc.allowingSlowLeader(limit, send) : send;
        Backoff backoff = new Backoff(FIRST_RETRY, LONGEST_RETRY);
        for (int round = 0; ; round++) {
            IOException failure;
            try {
                RaftClientReply reply = gate.call(kind, read);
                List<Reply> replies = BatchCodec.answers(content(reply));
                if (!(replies.getFirst() instanceof Reply.Elsewhere)) {
                    gate.answered();
                    return replies;
                }
                failure = new IOException("the metadata peer that answered is not the leader");
            } catch (IOException e) {
                failure = e;
            }
            if (limit.isExpired()) {
                throw unavailable(failure);
            }
            if (round > 0) { // a located leader may still refuse reads
                LockSupport.parkNanos(backoff.next().toNanos());
            }
            try {
                var _ =
                        gate.call(
                                kind,
                                () -> clients.next().io().sendReadOnlyNonLinearizable(LOCATE));
            } catch (IOException e) {
                throw unavailable(e);
            }
        }
    }

    private static Kind kindOf(Ask ask) {
        return switch (ask) {
            case Ask.Of(Query.Heartbeat _) -> Kind.HEARTBEAT;
            case Ask.Of(Query.AwaitSnapshots _) -> Kind.LONG_POLL;
            case Ask.Of _, Ask.Decide _, Ask.Locate _ -> Kind.ORDINARY;
        };
    }

    private static ByteBuffer content(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException("the metadata group refused", reply.getException());
        }
        return reply.getMessage().getContent().asReadOnlyByteBuffer();
    }

    private Message request(byte[] bytes) {
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes).concat(trailer));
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
     * Summarizes a failure. The messages of Ratis and gRPC are unsuitable for users: they contain
     * raw requests, class names and nanosecond timings.
     */
    private static String origin(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).contains("Connection refused")) {
                return "connection refused";
            }
            if (cause instanceof UnknownHostException) {
                return "a peer's name does not resolve";
            }
        }
        return "no answer in time";
    }

    @Override
    public void close() {
        heartbeats.close();
        try {
            clients.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            gate.close();
            seen.ifPresent(SeenLogMarks::close);
        }
    }
}
