package io.ashlar.dataplane.simulation;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.lease.ControlPlane;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The simulated {@code ControlPlane} of one process. Its messages can be lost or delayed. */
final class SimulatedControl implements ControlPlane {

    private final ServerProcess process;
    private final World world;
    private final boolean recordsIdleExtents;
    private boolean mustAnnounce;

    SimulatedControl(ServerProcess process) {
        this.process = process;
        this.world = process.server().world();
        this.recordsIdleExtents = world.recordsIdleExtents();
        this.mustAnnounce = world.injector().announces(recordsIdleExtents);
    }

    @Override
    public void submit(Command command, Consumer<Answer> answer) {
        RetriedCommand retriedCommand = new RetriedCommand(process, command, answer);
        switch (command) {
            case Command.OriginCopied copied ->
                    ModelOrigin.copied(process.coordinatorEpochs().latest(copied.volume()), answer);
            case Command.GiveUpSnapshot snapshot ->
                    world.injector().giveUp(snapshot, retriedCommand);
            case Command.ReleaseLease _ -> world.injector().release(retriedCommand, answer);
            default -> retriedCommand.begin();
        }
    }

    @Override
    public void flushed(ExtentFlush flush) {
        process.rollbacks().flushed(flush);
    }

    @Override
    public boolean recordsIdleExtents() {
        return recordsIdleExtents;
    }

    @Override
    public void idle(ExtentFlush flush) {
        world.injector().idle(recordIdle(List.of(flush), _ -> {}));
    }

    private RetriedCommand recordIdle(List<ExtentFlush> extents, Consumer<Answer> then) {
        return new RetriedCommand(
                process, new Command.RecordIdleExtents(process.holder(), extents), then);
    }

    @Override
    public void acquire(VolumeId volume, Consumer<Answer> answer) {
        if (mustAnnounce) {
            recordIdle(
                            List.of(),
                            given -> {
                                mustAnnounce = !(given instanceof Answer.Done);
                                if (mustAnnounce) {
                                    answer.accept(given); // the process has not registered yet
                                } else {
                                    requestLease(volume, answer);
                                }
                            })
                    .begin();
        } else {
            requestLease(volume, answer);
        }
    }

    private void requestLease(VolumeId volume, Consumer<Answer> answer) {
        Command command = new Command.AcquireLease(volume, process.holder(), false);
        new RetriedCommand(process, command, given -> answer.accept(withOrigin(given))).begin();
    }

    private Answer withOrigin(Answer answer) {
        return answer instanceof Answer.LeaseGranted granted
                ? new Answer.LeaseGranted(granted.epoch(), ModelOrigin.addTo(granted.view(), world))
                : answer;
    }

    @Override
    public void propose(
            Command.MemberChange change,
            BiConsumer<Command.MemberChange, Answer.MemberResult> answer) {
        RetriedCommand retriedCommand =
                new RetriedCommand(
                        process,
                        new Command.ChangeMembers(List.of(change)),
                        given -> {
                            if (given instanceof Answer.MembersChanged changed) {
                                answer.accept(change, changed.results().getFirst());
                            }
                        });
        world.injector()
                .propose(
                        process.coordinatorEpochs().latest(world.row(change.extent()).volume()),
                        change,
                        retriedCommand);
    }

    @Override
    public void advance(Command.AdvanceSnapshot step, Consumer<Answer> answer) {
        CoordinatorEpoch from = process.coordinatorEpochs().latest(step.volume());
        new RetriedCommand(process, step, given -> advanced(from, step, given, answer)).begin();
    }

    /** Polls until all volumes have reached the stage, or the group is aborted. */
    private void advanced(
            CoordinatorEpoch from,
            Command.AdvanceSnapshot step,
            Answer last,
            Consumer<Answer> answer) {
        if (from.over()
                || !(last instanceof Answer.Snapshots(List<SnapshotRow> group))
                || group.isEmpty()) {
            answer.accept(new Answer.Rejected(ErrorCode.NOT_FOUND, "the snapshots were given up"));
        } else if (world.injector().reached(group, step.stage())) {
            world.injector().advanced(from, step);
            answer.accept(new Answer.Done());
        } else {
            SnapshotId first = group.getFirst().group().orElseThrow().first();
            ask(
                    new Query.AwaitSnapshots(first, step.stage()),
                    Nanos.millis(100),
                    next -> advanced(from, step, next.orElse(last), answer));
        }
    }

    @Override
    public void read(VolumeId volume, Consumer<Optional<Optional<VolumeView>>> view) {
        ask(
                new Query.ReadVolume(volume),
                Nanos.seconds(2),
                answer -> view.accept(answer.flatMap(this::viewIn)));
    }

    /** No volume of a run is ever deleted. */
    private Optional<Optional<VolumeView>> viewIn(Answer answer) {
        return answer instanceof Answer.Volume shown
                ? Optional.of(Optional.of(ModelOrigin.addTo(shown.view(), world)))
                : Optional.empty();
    }

    /** Answers exactly once; with an empty result after the timeout. */
    private void ask(Query query, long timeout, Consumer<Optional<Answer>> then) {
        AtomicBoolean answered = new AtomicBoolean();
        Consumer<Optional<Answer>> once =
                answer -> {
                    if (!answered.getAndSet(true)) {
                        then.accept(answer);
                    }
                };
        world.metadata().ask(process, query, answer -> once.accept(Optional.of(answer)));
        process.after(timeout, () -> once.accept(Optional.empty()));
    }
}
