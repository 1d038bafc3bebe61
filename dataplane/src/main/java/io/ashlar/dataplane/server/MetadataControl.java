package io.ashlar.dataplane.server;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.lease.ControlPlane;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Carries the shards' wishes to the metadata group, each on a virtual thread of its own. */
final class MetadataControl implements ControlPlane, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataControl.class);
    private static final Duration RETRY = Duration.ofMillis(100);

    private final MetadataClient client;
    private final Holder self;
    private final Proposals proposals;
    private final FlushReports flushes;
    private final CountDownLatch closed = new CountDownLatch(1);

    MetadataControl(MetadataClient client, Holder self) {
        this.client = client;
        this.self = self;
        this.flushes = new FlushReports(client, System::nanoTime);
        this.proposals = new Proposals(command -> untilAnswered(command));
    }

    @Override
    public void submit(Command command, Consumer<Answer> answer) {
        Thread.startVirtualThread(() -> answer.accept(untilAnswered(command)));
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
                : new Answer.Rejected(ErrorCode.NOT_FOUND, "the snapshots were given up");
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

    /** Its owner has them sent. */
    FlushReports flushes() {
        return flushes;
    }

    @Override
    public void acquire(VolumeId volume, Consumer<Answer> answer) {
        Thread.startVirtualThread(() -> answer.accept(acquired(volume)));
    }

    private Answer acquired(VolumeId volume) {
        while (true) {
            Answer answer = once(new Command.AcquireLease(volume, self, false));
            // A lease may yet be granted after no answer: nobody else could have it then.
            boolean unknown =
                    answer instanceof Answer.Rejected rejected
                            && rejected.code() == ErrorCode.UNAVAILABLE;
            if (!unknown || pauseOrClosed()) {
                return answer;
            }
        }
    }

    @Override
    public void read(VolumeId volume, Consumer<Optional<Optional<VolumeView>>> view) {
        Thread.startVirtualThread(() -> view.accept(viewOf(volume)));
    }

    private Optional<Optional<VolumeView>> viewOf(VolumeId volume) {
        try {
            return switch (client.ask(new Query.ReadVolume(volume))) {
                case Answer.Volume shown -> Optional.of(Optional.of(shown.view()));
                case Answer.Rejected rejected when rejected.code() == ErrorCode.NOT_FOUND ->
                        Optional.of(Optional.empty());
                default -> Optional.empty();
            };
        } catch (StorageException e) {
            LOG.debug("how volume {} stands is not known: {}", volume, e.getMessage());
            return Optional.empty();
        }
    }

    private Answer once(Command command) {
        try {
            return client.submit(command);
        } catch (StorageException e) {
            return new Answer.Rejected(e.code(), String.valueOf(e.getMessage()));
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("the metadata group could not be asked", e);
            return new Answer.Rejected(ErrorCode.UNAVAILABLE, Reason.of(e));
        }
    }

    private Answer untilAnswered(Command command) {
        return untilAnswered(() -> client.submit(command));
    }

    private Answer untilAnswered(Supplier<Answer> question) {
        while (true) {
            try {
                return question.get();
            } catch (StorageException e) {
                if (closed.getCount() > 0) { // else the server stops, and its client with it
                    LOG.warn("{}", e.getMessage());
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                // Who waits for this answer does nothing else until it has come.
                LOG.error("the metadata group could not be asked", e);
            }
            if (pauseOrClosed()) {
                return new Answer.Rejected(ErrorCode.UNAVAILABLE, "the server stops");
            }
        }
    }

    private boolean pauseOrClosed() {
        try {
            return closed.await(RETRY.toMillis(), TimeUnit.MILLISECONDS);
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
