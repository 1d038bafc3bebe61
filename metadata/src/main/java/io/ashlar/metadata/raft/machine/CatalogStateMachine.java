package io.ashlar.metadata.raft.machine;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.AbridgedViews;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Chronicle;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.Reader;
import io.ashlar.metadata.catalog.apply.Indexes;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.audit.AuditedPlan;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.BatchCodec;
import io.ashlar.metadata.codec.MarkCodec;
import io.ashlar.metadata.codec.MarkCodec.Sender;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.raft.storage.CheckpointStorage;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.metadata.store.Applied;
import io.ashlar.metadata.store.LiveTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine that replicates the mapping tables. When a command arrives, the leader
 * turns it into an event ({@link #startTransaction}). The log carries that event, and every peer
 * applies it ({@link #applyTransaction}). Ratis' single updater thread applies entries and takes
 * snapshots. Queries may run on any thread.
 */
public final class CatalogStateMachine extends BaseStateMachine {

    private static final Logger LOG = LoggerFactory.getLogger(CatalogStateMachine.class);

    /**
     * Once the replies to a batch reach this size, its other queries are left for the next call.
     */
    private static final int ANSWER_BYTES = 128 << 10;

    private final Proposals proposals = new Proposals();

    private final CheckpointStorage checkpoints;
    private final LiveTables tables;
    private final Leadership leadership;
    private final BiConsumer<String, Throwable> halt;
    private final Supplier<IOException> unchanged;
    private final ChangeMetrics changes = new ChangeMetrics();
    private final LongPollQueries longPolls = new LongPollQueries(this::read);
    private final ListQueries lists = new ListQueries();
    private final TableCopies copies;
    private final ReplayBound replay = new ReplayBound();

    /**
     * Creates a state machine whose tables are below the peer's directory.
     *
     * @param halt the action that stops the peer, given a reason and a cause
     * @param unchanged the factory of the exception that tells a client that its command changes
     *     nothing
     */
    public CatalogStateMachine(
            Path directory,
            Leadership leadership,
            BiConsumer<String, Throwable> halt,
            Supplier<IOException> unchanged,
            Disk disk) {
        this.checkpoints = new CheckpointStorage(disk);
        this.tables =
                new LiveTables(
                        directory.resolve("tables"),
                        e -> halt.accept("the tables are damaged: " + LiveTables.REMEDY, e));
        this.copies = new TableCopies(tables);
        this.leadership = leadership;
        this.halt = halt;
        this.unchanged = unchanged;
    }

    public LiveTables tables() {
        return tables;
    }

    /** Returns the latency metrics of the changes that this peer proposes. */
    public ChangeMetrics changes() {
        return changes;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
            throws IOException {
        super.initialize(server, group, storage);
        checkpoints.init(storage);
        replay.start(server);
        getLifeCycle().startAndTransition(this::load);
    }

    private void load() {
        Optional<CheckpointStorage.Checkpoint> newest = checkpoints.newest();
        Applied applied = tables.rebuild(newest.map(CheckpointStorage.Checkpoint::directory));
        TermIndex entry =
                newest.map(CheckpointStorage.Checkpoint::entry).orElse(TermIndex.INITIAL_VALUE);
        if (newest.isPresent() && applied.index() != entry.getIndex()) {
            throw new IllegalStateException(
                    "checkpoint " + newest.get().directory() + " holds the log up to " + applied);
        }
        if (!tables.indexed().equals(applied)) {
            tables.apply(
                    applied,
                    t -> {
                        Indexes.rebuild(t);
                        return applied;
                    });
        }
        setLastAppliedTermIndex(entry);
        replay.restart();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return checkpoints;
    }

    /**
     * Called when a snapshot has been received, just before Ratis publishes it and drops the log
     * that it replaces. The state must be PAUSED afterwards. The tables stay open, because the
     * updater thread may be applying an entry; its next step is {@link #reinitialize}.
     */
    @Override
    public void pause() {
        try {
            checkpoints.syncReceived();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot sync a received snapshot", e);
        }
        if (getLifeCycleState()
                != LifeCycle.State.PAUSED) { // already paused if the last install failed
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    @Override
    public void reinitialize() throws IOException {
        checkpoints.published();
        copies.close();
        load();
        getLifeCycle().transition(LifeCycle.State.STARTING);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    @Override
    public long takeSnapshot() throws IOException {
        // Every failure must be thrown. If this method returns an index, Ratis purges the log up to
        // that index.
        TermIndex entry = getLastAppliedTermIndex();
        long began = System.nanoTime();
        Path next = checkpoints.begin(entry);
        try {
            tables.checkpoint(new Applied(entry.getTerm(), entry.getIndex()), next);
        } catch (StorageException e) {
            throw new IOException(e);
        }
        checkpoints.complete(entry, next);
        LOG.info(
                "snapshot of the tables at entry {} took {} ms",
                entry.getIndex(),
                Duration.ofNanos(System.nanoTime() - began).toMillis());
        replay.restart();
        Thread.ofPlatform().name("verifier").daemon().start(this::verify);
        return entry.getIndex();
    }

    /**
     * Verifies the checksums of the table files. Snapshots share these files, so damage would reach
     * this peer's next start and any new peer. The check reads all files, so it runs on a separate
     * thread. If a file is damaged, this peer halts, and another leader can then send its own
     * snapshot.
     */
    private void verify() {
        try {
            tables.verify();
        } catch (StorageException e) {
            LOG.debug(
                    "the tables were closed during verification, or their damage was "
                            + "already reported",
                    e);
        }
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        TransactionContext.Builder transaction =
                TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
        return plan(request)
                .filter(entry -> !entry.events().isEmpty())
                .map(entry ->
                        transaction
                                .setLogData(
                                        UnsafeByteOperations.unsafeWrap(
                                                BatchCodec.ofEvents(entry.events())))
                                .setStateMachineContext(entry)
                                .build())
                // The command changes nothing, so no entry is logged. That conclusion may be based
                // on the stale tables of a deposed leader, so the client asks for the answer again
                // with a linearizable read.
                .orElseGet(() -> transaction.build().setException(unchanged.get()));
    }

    private Optional<PlannedEntry> plan(RaftClientRequest request) {
        try {
            Sender sender = sender(request.getMessage());
            if (sender.isTooOld()) {
                return Optional.empty(); // its next read is refused
            }
            List<Command> commands =
                    BatchCodec.commands(request.getMessage().getContent().asReadOnlyByteBuffer());
            GroupState group = leadership.group(getLastAppliedTermIndex().getIndex());
            return Optional.of(
                    tables.read(view ->
                            PlannedEntry.of(
                                    view,
                                    group,
                                    proposals,
                                    sender.caller(),
                                    commands,
                                    System.currentTimeMillis(),
                                    System.nanoTime())));
        } catch (StorageException e) {
            LOG.debug("cannot plan the command; the client gets the error from its next read", e);
            return Optional.empty();
        }
    }

    private static Reply rejection(StorageException e) {
        String message = Optional.ofNullable(e.getMessage()).orElseGet(e::toString);
        return new Reply.Answered(new Answer.Rejected(e.code(), message));
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        Applied applied = new Applied(entry.getTerm(), entry.getIndex());
        try {
            List<Stamped> events =
                    BatchCodec.events(
                            entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            List<Outcome> outcomes = tables.apply(applied, t -> Chronicle.apply(t, events));
            updateLastAppliedTermIndex(applied.term(), applied.index());
            longPolls.recheck();
            replay.applied(events);
            if (events.stream()
                    .anyMatch(each -> each.event().unwrapped() instanceof Event.VersionRaised)) {
                LOG.info("the upgrade is finalized, and can no longer be rolled back");
                // The previous release then refuses the tables at its start, before it joins.
                replay.snapshotSoon();
            }
            return CompletableFuture.completedFuture(replyTo(transaction, outcomes));
        } catch (RuntimeException e) {
            // Halt, because Ratis would only log the exception and skip this entry.
            halt.accept("log entry " + applied + " cannot be applied", e);
            throw e;
        }
    }

    private Message replyTo(TransactionContext transaction, List<Outcome> outcomes) {
        List<Reply> replies = outcomes.stream().map(CatalogStateMachine::replyOf).toList();
        if (!(transaction.getStateMachineContext() instanceof PlannedEntry own)) {
            return CommandReply.of(
                    replies.size() == 1 ? abridged(replies.getFirst()) : new Reply.Stale(), false);
        }
        own.plans().stream().flatMap(Optional::stream).forEach(this::ended);
        UnaryOperator<Reply> form = formFor(sender(transaction.getClientRequest().getMessage()));
        return own.asked() == 1
                ? CommandReply.of(form.apply(replies.getFirst()), true)
                : CommandReply.of(own.replies(replies).stream().map(form).toList());
    }

    private static Sender sender(Message request) {
        return MarkCodec.sender(request.getContent().asReadOnlyByteBuffer());
    }

    /** Returns the conversion of replies to the form that a client asks for. */
    private static UnaryOperator<Reply> formFor(Sender sender) {
        return sender.abridgedViews() ? CatalogStateMachine::abridged : UnaryOperator.identity();
    }

    private static Reply abridged(Reply reply) {
        return reply instanceof Reply.Answered(Answer answer)
                ? new Reply.Answered(AbridgedViews.abridge(answer))
                : reply;
    }

    private void ended(Proposals.Proposal proposal) {
        changes.took(proposal.event(), System.nanoTime() - proposal.since());
        proposals.ended(proposal);
    }

    private static Reply replyOf(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied(Answer answer) -> new Reply.Answered(answer);
            case Outcome.Stale _ -> new Reply.Stale();
        };
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return leadership.confirm().thenCompose(leads -> query(request, leads));
    }

    private CompletableFuture<Message> query(Message request, boolean leads) {
        Reply reply;
        try {
            List<Ask> asks = BatchCodec.asks(request.getContent().asReadOnlyByteBuffer());
            Sender sender = sender(request);
            // A client takes the refusal of ShowVersions to mean that the leader is too old.
            if (sender.isTooOld() && !(asks.getFirst() instanceof Ask.Of(Query.ShowVersions _))) {
                throw new StorageException(
                        ErrorCode.WRONG_VERSION,
                        "this client runs a release before %s, which cannot work with the cluster: upgrade it to %s"
                                .formatted(ClusterVersion.MINIMUM, ClusterVersion.LATEST));
            }
            Caller caller = sender.caller();
            UnaryOperator<Reply> form = formFor(sender);

            if (asks.size() > 1 && leads) {
                Function<Ask, Reply> checked =
                        each ->
                                orFailure(() -> {
                                    checkRights(caller, each);
                                    return reply(caller, each);
                                });
                byte[] all = BatchCodec.ofAnswers(asks, form.compose(checked), ANSWER_BYTES);
                return CompletableFuture.completedFuture(
                        Message.valueOf(UnsafeByteOperations.unsafeWrap(all)));
            }
            Ask ask = asks.getFirst();
            if (leads) {
                checkRights(caller, ask);
            }
            if (ask instanceof Ask.Of(Query.AwaitSnapshots query) && leads) {
                return longPolls
                        .await(query)
                        .thenApply(answer -> message(new Reply.Answered(answer)));
            }
            if (ask instanceof Ask.Of(Query.CopyTables query) && leads) {
                return copies.part(query).thenApply(answer -> message(new Reply.Answered(answer)));
            }
            if (ask instanceof Ask.Of(Query query) && ListQueries.accepts(query) && leads) {
                return lists.submit(() ->
                        message(
                                leadership.leads()
                                        ? orFailure(() -> reply(caller, ask))
                                        : new Reply.Elsewhere()));
            }
            boolean answers = leads || ask instanceof Ask.Of(Query.ShowVersions _);
            reply = answers ? form.apply(reply(caller, ask)) : new Reply.Elsewhere();
        } catch (StorageException e) {
            reply = rejection(e);
        }
        return CompletableFuture.completedFuture(message(reply));
    }

    /** A command is checked when it is planned. */
    private void checkRights(Caller caller, Ask ask) {
        Optional<AuditEntry> denial =
                ask instanceof Ask.Of(Query query)
                        ? AuditedPlan.denial(caller, query)
                        : Optional.empty();
        if (denial.isPresent()) {
            leadership.refused(denial.get());
            throw new StorageException(ErrorCode.DENIED, denial.get().detail());
        }
    }

    private static Reply orFailure(Supplier<Reply> reply) {
        try {
            return reply.get();
        } catch (StorageException e) {
            return rejection(e);
        }
    }

    private Reply reply(Caller caller, Ask ask) {
        return switch (ask) {
            case Ask.Locate() -> new Reply.Answered(new Answer.Done());
            case Ask.Of(Query.Heartbeat h)
                    when h.report().level() < ClusterVersion.MINIMUM.serverLevel() ->
                    new Reply.Answered(tooOld(h.server()));
            case Ask.Of(Query query) ->
                    new Reply.Answered(leadership.heard(query).orElseGet(() -> read(query)));
            case Ask.Decide(Command command) -> {
                GroupState group = leadership.group(getLastAppliedTermIndex().getIndex());
                AuditedPlan planned =
                        tables.read(view -> AuditedPlan.of(view, group.view(), caller, command));
                yield switch (planned.plan()) {
                    case Plan.Answered(Answer answer) -> {
                        planned.entries().forEach(leadership::refused);
                        yield new Reply.Answered(answer);
                    }
                    case Plan.Proposed _ -> new Reply.Stale();
                };
            }
        };
    }

    /** The session of such a server expires. It logs a warning, but would ignore a rejection. */
    private Answer tooOld(ServerId server) {
        return new Answer.Heard(
                true,
                leadership.group(0).sessionTerm(),
                List.of(),
                0,
                ClusterVersion.tooOld("server '" + server + "'"),
                List.of(),
                List.of(),
                Optional.empty());
    }

    /** Answers a query from this peer's tables, without confirming that it leads. */
    public Answer read(Query query) {
        GroupState group = leadership.group(getLastAppliedTermIndex().getIndex());
        return tables.read(view ->
                leadership.complete(
                        view, query, Reader.answer(view, group, leadership::peersDown, query)));
    }

    private static Message message(Reply reply) {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(ReplyCodec.toBytes(reply));
        return Message.valueOf(bytes);
    }

    /**
     * Halts the peer. After a failed write, even for a full disk, Ratis never writes to its log
     * again, but a leader would stay in office and refuse every change.
     */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        halt.accept("the log cannot be written", cause);
    }

    @Override
    public void notifyLeaderReady() {
        proposals.restart();
        leadership.begin();
    }

    @Override
    public void close() {
        lists.close();
        copies.close();
        tables.close();
    }
}
