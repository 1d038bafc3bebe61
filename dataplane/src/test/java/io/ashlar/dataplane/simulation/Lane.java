package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.forward.FailoverVolume;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** One of a client's request streams, with at most one request in flight. */
final class Lane {

    /**
     * Think time is this much longer while the cluster is healthy, when there is little to find.
     */
    private static final int LEISURE = 4;

    private final Client client;
    private final World world;
    private final SeededRandom rng;
    private Optional<Attempt> inFlight = Optional.empty();
    private Optional<Attempt> toRepeat = Optional.empty();
    private Optional<ClientConnection> sentOn = Optional.empty();
    private boolean thinking;
    private long startedAt;

    Lane(Client client, SeededRandom rng) {
        this.client = client;
        this.world = client.world();
        this.rng = rng;
    }

    boolean idle() {
        return inFlight.isEmpty() && toRepeat.isEmpty();
    }

    /** The real time at which the current operation was first issued. */
    Optional<Long> waitingSince() {
        return idle() ? Optional.empty() : Optional.of(startedAt);
    }

    void connected() {
        if (toRepeat.isPresent()) {
            Attempt again = toRepeat.get();
            toRepeat = Optional.empty();
            issue(again);
        } else if (inFlight.isEmpty() && !thinking) {
            think();
        }
    }

    /**
     * The client has disconnected. The request in flight is usually resent on the next connection,
     * and otherwise passed to {@code givenUp}.
     */
    void disconnected(Consumer<Attempt> givenUp) {
        if (inFlight.isPresent()) {
            if (rng.oneIn(10)) {
                givenUp.accept(inFlight.get());
                inFlight = Optional.empty();
            } else {
                prepareRepeat();
            }
        }
    }

    /** The host has abandoned a path. A request on that path is repeated on another. */
    void failOver(ClientConnection path) {
        if (inFlight.isPresent() && sentOn.equals(Optional.of(path))) {
            prepareRepeat();
            repeatIfAttached();
        }
    }

    private void prepareRepeat() {
        Attempt old = inFlight.orElseThrow();
        inFlight = Optional.empty();
        History.Entry entry =
                old.op() instanceof Op.Change ? old.entry() : world.history().entryOf(old.op());
        toRepeat = Optional.of(new Attempt(client, old.op(), entry));
    }

    private void repeatIfAttached() {
        if (client.clientConnection().isPresent()) {
            connected();
        }
    }

    private void think() {
        if (client.stopped() || thinking) {
            return;
        }
        thinking = true;
        long pause = world.workload(client.volume()).pause(rng);
        world.eventQueue()
                .after(
                        world.allIsWell() ? LEISURE * pause : pause,
                        () -> world.idlePeriod().outside(this::next));
    }

    private void next() {
        thinking = false;
        if (client.clientConnection().isEmpty() || !idle() || client.stopped()) {
            return;
        }
        startedAt = world.eventQueue().now();
        Op op = world.workload(client.volume()).next(rng);
        issue(new Attempt(client, op, world.history().entryOf(op)));
    }

    private void issue(Attempt attempt) {
        ClientConnection to = client.clientConnection().orElseThrow();
        inFlight = Optional.of(attempt);
        sentOn = Optional.of(to);
        to.send(() -> arrive(to, attempt));
        world.eventQueue()
                .after(
                        rng.between(Nanos.seconds(1), Nanos.seconds(6)),
                        () -> {
                            if (inFlight.equals(Optional.of(attempt))) {
                                client.timedOut(to);
                            }
                        });
    }

    private void arrive(ClientConnection to, Attempt attempt) {
        Optional<FailoverVolume> open = to.open();
        if (open.isEmpty()) {
            return;
        }
        world.history().asked(attempt.entry());
        world.trace().add("to " + to, attempt);
        world.watch().asked(attempt, to.number());
        perform(to, open.get(), attempt);
    }

    private void perform(ClientConnection to, FailoverVolume open, Attempt attempt) {
        Volume volume = to.volume();
        switch (attempt.op()) {
            case Op.Read read ->
                    open.read(
                            volume.offset(read.first()),
                            read.units() * Content.UNIT,
                            reply(to, attempt, bytes -> new Result.Seen(stamps(bytes))));
            case Op.Survey survey ->
                    open.allocation(
                            volume.offset(survey.first()),
                            (long) survey.units() * Content.UNIT,
                            reply(to, attempt, runs -> seen(survey, runs)));
            case Op.Write write ->
                    open.write(
                            volume.offset(write.first()),
                            Content.data(write.stamp(), write.units()),
                            write.fua(),
                            done(to, attempt));
            case Op.Zero zero ->
                    open.zero(
                            volume.offset(zero.first()),
                            (long) zero.units() * Content.UNIT,
                            zero.trim(),
                            zero.fua(),
                            done(to, attempt));
            case Op.Flush _ -> open.flush(done(to, attempt));
        }
    }

    private static long[] stamps(byte[] bytes) {
        long[] stamps = new long[bytes.length / Content.UNIT];
        for (int i = 0; i < stamps.length; i++) {
            stamps[i] = Content.stamp(bytes, i);
        }
        return stamps;
    }

    /** Holes and zero runs must read as zeros. Nothing is learned about data runs. */
    private static Result seen(Op.Survey survey, List<Allocation> runs) {
        long[] stamps = new long[survey.units()];
        Arrays.fill(stamps, Result.UNSEEN);
        int unit = 0;
        for (Allocation run : runs) {
            int units = (int) (run.length() / Content.UNIT);
            if (run.kind() != Allocation.Kind.DATA) {
                Arrays.fill(stamps, unit, unit + units, Content.ZERO);
            }
            unit += units;
        }
        return new Result.Seen(stamps);
    }

    private interface Reading<T> {
        Result of(T got);
    }

    private Reply<Done> done(ClientConnection to, Attempt attempt) {
        return reply(to, attempt, done -> new Result.Done());
    }

    private <T> Reply<T> reply(ClientConnection to, Attempt attempt, Reading<T> reading) {
        return Reply.of(
                got -> answered(to, attempt, reading.of(got)),
                (code, message) -> answered(to, attempt, new Result.Failed(code, message)));
    }

    private void answered(ClientConnection to, Attempt attempt, Result result) {
        if (attempt.repliedAt() > 0) {
            throw new Violation("one reply", attempt + " was answered twice");
        }
        attempt.replied(world.history().tick());
        world.trace().add("from " + to, attempt);
        world.watch().answered(to.epoch(), attempt, result);
        world.eventQueue().after(world.clientDelay(), () -> completed(attempt, result));
    }

    private void completed(Attempt attempt, Result result) {
        if (!inFlight.equals(Optional.of(attempt))) {
            return;
        }
        if (client.repeats(result)) {
            prepareRepeat();
            world.eventQueue().after(rng.between(0, Nanos.millis(20)), this::repeatIfAttached);
            return;
        }
        inFlight = Optional.empty();
        world.history().ended(attempt.entry(), attempt.repliedAt(), result);
        world.watch().completed(client, attempt, result);
        world.completed();
        think();
    }
}
