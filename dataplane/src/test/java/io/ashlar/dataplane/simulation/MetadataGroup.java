package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.Repairs;
import io.ashlar.metadata.catalog.Sessions;
import io.ashlar.metadata.catalog.periodic.MaintenanceExpiry;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The metadata group as its clients see it: one linearizable catalog behind requests and answers
 * that are delayed, lost or duplicated. It sometimes has no leader, or a new one.
 */
final class MetadataGroup {

    static final Duration SESSION = Duration.ofMillis(2500);

    /** The share of requests and answers that are late even without a fault. */
    static final int LATE_PERCENT = 2;

    /** The longest delay of a request. */
    private static final long LATEST = Nanos.seconds(2);

    /** A change whose sender has no answer yet. */
    private record Sent(ServerProcess from, Command command) {}

    private final World world;
    private final EventQueue eventQueue;
    private final SeededRandom rng;
    private final Catalog catalog;
    private final Sessions sessions = new Sessions(SESSION);
    private final Repairs repairs = new Repairs();
    private final Balancing balancing;
    private final Set<Sent> shrinking = new HashSet<>();
    private long shrinkSentAt = -LATEST;
    private int lossPercent;
    private int latePercent = LATE_PERCENT;
    private boolean down;

    MetadataGroup(World world) {
        this.world = world;
        this.balancing = new Balancing(world);
        this.eventQueue = world.eventQueue();
        this.rng = world.rng().split();
        this.catalog = new Catalog(World.CLUSTER, SESSION, this::millis);
    }

    /** The leader's wall clock. It starts at 1, because 0 means that the time is unknown. */
    private long millis() {
        return 1 + eventQueue.now() / Nanos.millis(1);
    }

    void begin() {
        eventQueue.after(Nanos.millis(100), this::look);
    }

    TablesView tables() {
        return catalog.tables();
    }

    /** The generation with which a device was last registered. */
    DeviceGeneration generation(DeviceId device) {
        return tables().devices()
                .get(device)
                .map(DeviceRow::generation)
                .orElse(DeviceGeneration.NONE);
    }

    /** The catalog itself, for setup before the run begins. */
    Catalog catalog() {
        return catalog;
    }

    Balancing balancing() {
        return balancing;
    }

    void lossPercent(int percent) {
        lossPercent = percent;
    }

    /** Sets the share of requests and answers that take up to {@link #LATEST}. */
    void latePercent(int percent) {
        latePercent = percent;
    }

    /** Without a leader nothing is answered. */
    void down(boolean yes) {
        if (down && !yes) {
            sessions.restart();
            repairs.restart();
            balancing.leaderChanged();
        }
        down = yes;
    }

    boolean isDown() {
        return down;
    }

    private void look() {
        if (!down) {
            sessions.quiet(catalog.tables(), eventQueue.now()).stream()
                    .filter(row -> world.server(row.id()).refuses())
                    .forEach(row -> sessions.ended(row, eventQueue.now()));
            sessions.due(catalog.tables(), eventQueue.now()).forEach(this::own);
            MaintenanceExpiry.due(catalog.tables(), millis()).forEach(this::own);
            balancing.plan(repairs);
        }
        eventQueue.after(Nanos.millis(100), this::look);
    }

    /** Applies a command that the leader itself issues. */
    Answer own(Command command) {
        world.trace().add("metadata", command);
        Answer answer = world.injector().decides(catalog, command);
        if (answer instanceof Answer.Rejected) {
            world.trace().add("metadata", answer);
        }
        if (command instanceof Command.PlanMirrors plan && answer instanceof Answer.Done) {
            world.planned(plan.extent());
        }
        return answer;
    }

    /** Applies an operator's override. Returns false if it is rejected or there is no leader. */
    boolean override(Command.OverrideInSync command) {
        if (down) {
            return false;
        }
        Answer answer = catalog.submit(command);
        world.trace().add("operator", command + ": " + answer);
        if (answer instanceof Answer.Done) {
            world.watch().overridden(world.row(command.extent()));
        }
        return answer instanceof Answer.Done;
    }

    /**
     * Whether a change that shrinks an in-sync set may be in flight, or be resent by a frozen
     * process.
     */
    boolean setsMayShrink() {
        return eventQueue.now() - shrinkSentAt <= LATEST
                || shrinking.stream().anyMatch(sent -> sent.from().frozen() && !sent.from().over());
    }

    void submit(ServerProcess from, Command command, Consumer<Answer> then) {
        if (command instanceof Command.ChangeMembers members
                && !members.changes().stream().allMatch(Command.AddMember.class::isInstance)) {
            shrinkSentAt = eventQueue.now();
            Sent sent = new Sent(from, command);
            shrinking.add(sent);
            request(
                    from,
                    () -> apply(command),
                    answer -> {
                        shrinking.remove(sent);
                        then.accept(answer);
                    });
        } else {
            request(from, () -> apply(command), then);
        }
        if (rng.percent(2)) {
            request(from, () -> apply(command), then);
        }
    }

    void ask(ServerProcess from, Query query, Consumer<Answer> then) {
        request(
                from,
                () -> {
                    if (query instanceof Query.Heartbeat beat) {
                        sessions.touch(beat.server(), beat.nonce(), eventQueue.now());
                    }
                    return world.injector().told(query, catalog.ask(query));
                },
                then);
    }

    private interface Serve {
        Answer serve();
    }

    private void request(ServerProcess from, Serve serve, Consumer<Answer> then) {
        if (lost(from)) {
            return;
        }
        eventQueue.after(
                delay(),
                () -> {
                    if (down || from.server().cutFromMetadata()) {
                        return;
                    }
                    Answer answer = serve.serve();
                    if (!lost(from)) {
                        from.after(delay(), () -> then.accept(answer));
                    }
                });
    }

    private boolean lost(ServerProcess from) {
        return from.server().cutFromMetadata() || rng.percent(lossPercent);
    }

    /** Most take a few milliseconds. */
    private long delay() {
        return rng.percent(latePercent)
                ? rng.between(Nanos.millis(10), LATEST)
                : rng.between(Nanos.micros(500), Nanos.millis(5));
    }

    private Answer apply(Command command) {
        world.trace().add("metadata", command);
        if (!(command instanceof Command.ChangeMembers members)) {
            Answer answer = catalog.submit(command);
            if (command instanceof Command.AcquireLease acquire
                    && answer instanceof Answer.LeaseGranted granted) {
                world.watch().granted(acquire.volume(), granted.epoch());
            }
            return world.injector().answer(command, answer);
        }
        List<Answer.MemberResult> results = new ArrayList<>();
        for (Command.MemberChange change : world.injector().arrived(this, members).changes()) {
            ExtentRow before = tables().extents().get(change.extent()).orElseThrow();
            Answer.MembersChanged answer =
                    (Answer.MembersChanged)
                            catalog.submit(new Command.ChangeMembers(List.of(change)));
            Answer.MemberResult result = answer.results().getFirst();
            results.add(result);
            if (result.applied()) {
                world.trace().add("metadata", result.row());
                world.watch().changed(change, before, result.row().getFirst());
            }
        }
        return world.injector().answer(command, new Answer.MembersChanged(results));
    }
}
