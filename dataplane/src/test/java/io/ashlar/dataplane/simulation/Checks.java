package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Dispatches each event to those checkers of a run that override its method. */
final class Checks implements Checker {

    /** The events of each checker, by the names of the methods of {@link Checker}. */
    private static final ClassValue<Set<String>> HEARD =
            new ClassValue<>() {
                @Override
                protected Set<String> computeValue(Class<?> checker) {
                    return Arrays.stream(checker.getDeclaredMethods())
                            .map(Method::getName)
                            .collect(Collectors.toUnmodifiableSet());
                }
            };

    private enum Event {
        GRANTED("granted"),
        CHANGED("changed"),
        OVERRIDDEN("overridden"),
        SENT("sent"),
        NOTED("noted"),
        RESIGNED("resigned"),
        PERSISTED("persisted"),
        APPENDING("appending"),
        APPENDED("appended"),
        FORGOTTEN("forgotten"),
        DROPPED("dropped"),
        DAMAGED("damaged"),
        ASKED("asked"),
        SERVED("served"),
        EXECUTED("executed"),
        FLUSHED("flushed"),
        ANSWERED("answered"),
        COMPLETED("completed"),
        LOST("lost"),
        SAMPLED("sampled"),
        QUIET("quiet");

        private final String method;

        Event(String method) {
            this.method = method;
        }
    }

    private final Map<Event, List<Checker>> listeners = new EnumMap<>(Event.class);

    void watch(World world) {
        PositionTracker sequenced = new PositionTracker(world);
        List<Checker> all =
                List.of(
                        sequenced,
                        new P1AcknowledgedEverywhere(world, sequenced),
                        new P2OneCoordinator(world),
                        new P4FlushedIsDurable(world, sequenced),
                        new P5LossIsRecorded(world),
                        new P5LossIsTold(world),
                        new P6OnlyMembersServe(world),
                        new MinimumIsKept(world),
                        world.slowBackoffs(),
                        world.impairedServers(),
                        new EnoughCopies(world, sequenced),
                        new MovesKeepRedundancy(world),
                        new ReadableStaysReadable(world),
                        new P7ResyncIsExact(world),
                        new P8FullIsNotAFailure(world),
                        new PositionsMeanOneContent(world),
                        new MembersAgree(world),
                        new SourceDataIsKept(world),
                        new TailsAreKept(),
                        new RollbacksAreReal(world),
                        new ClientsAreDetached(),
                        new OnePathIsOptimized(world),
                        new MirrorsIdentical(world),
                        new SnapshotsAreKept(world),
                        new SnapshotsAreConsistent(world));
        for (Event event : Event.values()) {
            listeners.put(
                    event,
                    all.stream()
                            .filter(w -> HEARD.get(w.getClass()).contains(event.method))
                            .toList());
        }
    }

    /** Ends all checks, before a phase whose requests are not in the history. */
    void stop() {
        listeners.clear();
    }

    private void each(Event event, Consumer<Checker> action) {
        for (Checker watch : listeners.getOrDefault(event, List.of())) {
            action.accept(watch);
        }
    }

    @Override
    public void granted(VolumeId volume, long epoch) {
        each(Event.GRANTED, w -> w.granted(volume, epoch));
    }

    @Override
    public void changed(Command.MemberChange change, ExtentRow before, ExtentRow after) {
        each(Event.CHANGED, w -> w.changed(change, before, after));
        if (change instanceof Command.Activate activate && activate.lossy()) {
            each(Event.LOST, w -> w.lost(after.id()));
        }
    }

    @Override
    public void overridden(ExtentRow row) {
        each(Event.OVERRIDDEN, w -> w.overridden(row));
    }

    @Override
    public void sent(CoordinatorEpoch coordinatorEpoch, ServerId server, ToMirror message) {
        each(Event.SENT, w -> w.sent(coordinatorEpoch, server, message));
    }

    @Override
    public void noted(CoordinatorEpoch coordinatorEpoch, Note note) {
        each(Event.NOTED, w -> w.noted(coordinatorEpoch, note));
    }

    @Override
    public void resigned(CoordinatorEpoch coordinatorEpoch) {
        each(Event.RESIGNED, w -> w.resigned(coordinatorEpoch));
    }

    @Override
    public void persisted(ModelMirror mirror, Standing next) {
        each(Event.PERSISTED, w -> w.persisted(mirror, next));
    }

    @Override
    public void appending(ModelMirror mirror, JournalRecord record) {
        each(Event.APPENDING, w -> w.appending(mirror, record));
    }

    @Override
    public void appended(ModelMirror mirror, JournalRecord record) {
        each(Event.APPENDED, w -> w.appended(mirror, record));
    }

    @Override
    public void forgotten(ModelMirror mirror, long from) {
        each(Event.FORGOTTEN, w -> w.forgotten(mirror, from));
    }

    @Override
    public void dropped(ModelMirror mirror) {
        each(Event.DROPPED, w -> w.dropped(mirror));
    }

    @Override
    public void damaged(ModelMirror mirror, int block) {
        each(Event.DAMAGED, w -> w.damaged(mirror, block));
    }

    @Override
    public void asked(Attempt attempt, long connection) {
        each(Event.ASKED, w -> w.asked(attempt, connection));
    }

    @Override
    public void served(CoordinatorEpoch coordinatorEpoch) {
        each(Event.SERVED, w -> w.served(coordinatorEpoch));
    }

    @Override
    public void executed(CoordinatorEpoch coordinatorEpoch, Op.Write write) {
        each(Event.EXECUTED, w -> w.executed(coordinatorEpoch, write));
    }

    @Override
    public void flushed(CoordinatorEpoch coordinatorEpoch, long begun) {
        each(Event.FLUSHED, w -> w.flushed(coordinatorEpoch, begun));
    }

    @Override
    public void answered(long epoch, Attempt attempt, Result result) {
        each(Event.ANSWERED, w -> w.answered(epoch, attempt, result));
    }

    @Override
    public void completed(Client client, Attempt attempt, Result result) {
        each(Event.COMPLETED, w -> w.completed(client, attempt, result));
    }

    @Override
    public void lost(ExtentId extent) {
        each(Event.LOST, w -> w.lost(extent));
    }

    @Override
    public void sampled() {
        each(Event.SAMPLED, Checker::sampled);
    }

    @Override
    public void quiet() {
        each(Event.QUIET, Checker::quiet);
    }
}
