package io.ashlar.dataplane.server.control;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Backoff;
import io.ashlar.dataplane.lease.ControlPlane;
import io.ashlar.dataplane.server.control.SharedRequests.Late;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.AbridgedViews;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the shards' requests to the metadata group on virtual threads, and retries them with
 * backoff. Concurrent equal commands are merged into one request, and so are concurrent reads of
 * the same volume.
 */
public final class MetadataControl implements ControlPlane, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataControl.class);
    private static final Duration FIRST_RETRY = Duration.ofMillis(100);
    private static final Duration LONGEST_RETRY = Duration.ofSeconds(1);

    private final MetadataClient client;
    private final Holder self;
    private final MemberChangeBatcher proposals;
    private final FlushReports flushes;
    private final FlushReports idleExtents;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final SharedRequests<Command, Answer> commands =
            new SharedRequests<>(Late.JOINS, this::untilAnswered);
    private final SharedRequests<VolumeId, Optional<Optional<VolumeView>>> reads =
            new SharedRequests<>(Late.WAITS_FOR_NEXT, this::viewOf);

    /** Whether the current outage has been logged. */
    private final AtomicBoolean outage = new AtomicBoolean();

    /** Whether the group has recorded the announcement that this process reports idle extents. */
    private volatile boolean announced;

    public MetadataControl(MetadataClient client, Holder self) {
        this.client = client;
        this.self = self;
        this.flushes = new FlushReports(client, System::nanoTime);
        this.idleExtents = FlushReports.ofIdleExtents(client, System::nanoTime, self);
        this.proposals = new MemberChangeBatcher(command -> untilAnswered(command));
    }

    @Override
    public void submit(Command command, Consumer<Answer> answer) {
        commands.add(command, answer);
    }

    @Override
    public void advance(Command.AdvanceSnapshot step, Consumer<Answer> answer) {
        Thread.startVirtualThread(() -> answer.accept(whenAllAdvanced(step)));
    }

    private Answer whenAllAdvanced(Command.AdvanceSnapshot step) {
        Answer answer = untilAnswered(step);
        while (answer instanceof Answer.Snapshots(List<SnapshotRow> group) && !group.isEmpty()) {
            if (SnapshotGroup.reached(group, step.stage())) {
                return new Answer.Done();
            }
            SnapshotId first = group.getFirst().group().orElseThrow().first();
            answer = untilAnswered(() -> client.ask(new Query.AwaitSnapshots(first, step.stage())));
        }
        return answer instanceof Answer.Rejected
                ? answer
                : new Answer.Rejected(ErrorCode.NOT_FOUND, "the snapshots were aborted");
    }

    @Override
    public void propose(
            Command.MemberChange change,
            BiConsumer<Command.MemberChange, Answer.MemberResult> answer) {
        proposals.add(change, answer);
    }

    @Override
    public void flushed(ExtentFlush flush) {
        flushes.add(flush);
    }

    /** Returns the queue of flush reports, which a periodic task must send. */
    public FlushReports flushes() {
        return flushes;
    }

    @Override
    public boolean recordsIdleExtents() {
        return true;
    }

    @Override
    public void idle(ExtentFlush flush) {
        idleExtents.add(flush);
    }

    /** Returns the queue of reports of idle extents, which a periodic task must send. */
    public FlushReports idleExtents() {
        return idleExtents;
    }

    @Override
    public void acquire(VolumeId volume, Consumer<Answer> answer) {
        Thread.startVirtualThread(() -> answer.accept(acquired(volume)));
    }

    private Answer acquired(VolumeId volume) {
        Command acquire = new Command.AcquireLease(volume, self, false);
        Backoff backoff = new Backoff(FIRST_RETRY, LONGEST_RETRY);
        while (true) {
            Answer answer = announce().orElseGet(() -> once(() -> client.submit(acquire)));
            // The lease may be granted despite a timeout, which would block other servers. So retry
            // until the outcome is known.
            boolean unknown = Rejections.is(answer, ErrorCode.UNAVAILABLE);
            if (!unknown || pauseOrClosed(backoff)) {
                return answer;
            }
        }
    }

    /**
     * Announces that this process reports idle extents. Otherwise the grant of a lease would erase
     * the volume's records of them.
     *
     * @return the failure, for example before this process has registered. A refusal during an
     *     upgrade is none, because no records exist yet
     */
    private Optional<Answer> announce() {
        if (announced) {
            return Optional.empty();
        }
        Answer answer = once(() -> client.submit(new Command.RecordIdleExtents(self, List.of())));
        if (answer instanceof Answer.Rejected rejected
                && rejected.code() != ErrorCode.WRONG_VERSION) {
            return Optional.of(answer);
        }
        announced = answer instanceof Answer.Done;
        return Optional.empty();
    }

    @Override
    public void read(VolumeId volume, Consumer<Optional<Optional<VolumeView>>> view) {
        reads.add(volume, view);
    }

    private Optional<Optional<VolumeView>> viewOf(VolumeId volume) {
        return switch (once(() -> client.ask(new Query.ReadVolume(volume)))) {
            case Answer.Volume shown -> Optional.of(Optional.of(shown.view()));
            case Answer.Rejected rejected when rejected.code() == ErrorCode.NOT_FOUND ->
                    Optional.of(Optional.empty());
            default -> Optional.empty();
        };
    }

    @Override
    public void complete(SnapshotRow abridged, Reply<SnapshotRow> reply) {
        Thread.startVirtualThread(() -> {
            SnapshotRow row;
            try {
                row = AbridgedViews.complete(abridged, client::ask);
            } catch (StorageException e) {
                reply.failed(e.code(), String.valueOf(e.getMessage()));
                return;
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.error("a request to the metadata group failed unexpectedly", e);
                reply.failed(ErrorCode.UNAVAILABLE, Reason.of(e));
                return;
            }
            reply.done(row);
        });
    }

    /** Sends a request once, and turns any failure into a rejection. */
    private static Answer once(Supplier<Answer> request) {
        try {
            return request.get();
        } catch (StorageException e) {
            return new Answer.Rejected(e.code(), String.valueOf(e.getMessage()));
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("a request to the metadata group failed unexpectedly", e);
            return new Answer.Rejected(ErrorCode.UNAVAILABLE, Reason.of(e));
        }
    }

    private Answer untilAnswered(Command command) {
        return untilAnswered(() -> client.submit(command));
    }

    private Answer untilAnswered(Supplier<Answer> request) {
        Backoff backoff = new Backoff(FIRST_RETRY, LONGEST_RETRY);
        while (true) {
            try {
                Answer answer = request.get();
                outage.set(false);
                return answer;
            } catch (StorageException e) {
                // A server that shuts down closes its client, which is not an outage.
                if (closed.getCount() > 0 && !outage.getAndSet(true)) {
                    LOG.warn("{}", e.getMessage());
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                // Keep retrying: the caller cannot make progress without an answer.
                LOG.error("a request to the metadata group failed unexpectedly", e);
            }
            if (pauseOrClosed(backoff)) {
                return new Answer.Rejected(ErrorCode.UNAVAILABLE, "the server is shutting down");
            }
        }
    }

    private boolean pauseOrClosed(Backoff backoff) {
        try {
            return closed.await(backoff.next().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    @Override
    public void close() {
        closed.countDown();
        proposals.close();
    }
}
