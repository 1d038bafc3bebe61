package io.ashlar.dataplane.simulation;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One volume at one process, as {@code shard.VolumeHost} has it: acquires the lease when a client
 * comes, keeps the coordinator, gives the lease back after it has stepped down or hands it over.
 * Never makes two coordinators of one epoch.
 */
final class Seat {

    private static final long PASS_ON = Nanos.millis(1500);

    private enum State {
        IDLE,
        ACQUIRING,
        TAKEN,
        RELEASING
    }

    private final Life life;
    private final Volume volume;
    private final Set<Long> used = new HashSet<>();
    private final List<Reply<Route>> waiting = new ArrayList<>();
    private State state = State.IDLE;
    private Optional<Tenure> tenure = Optional.empty();
    private Optional<ServerId> successor = Optional.empty();

    Seat(Life life, Volume volume) {
        this.life = life;
        this.volume = volume;
    }

    Volume volume() {
        return volume;
    }

    Life life() {
        return life;
    }

    Optional<Tenure> tenure() {
        return tenure;
    }

    /** Whether somebody waits for it to be served here. */
    boolean awaited() {
        return !waiting.isEmpty();
    }

    /** Whether a client could attach at once. */
    boolean serving() {
        return tenure.filter(Tenure::serves).isPresent();
    }

    /** Replies with a way once it is served here, or fails if the lease is not to be had. */
    void attach(Reply<Route> reply) {
        if (serving()) {
            reply.done(tenure.orElseThrow().route());
        } else {
            waiting.add(reply);
            acquire();
        }
    }

    private void acquire() {
        if (state != State.IDLE || successor.isPresent()) {
            return;
        }
        state = State.ACQUIRING;
        new Errand(
                        life,
                        new Command.AcquireLease(volume.id(), life.holder(), false),
                        this::acquired)
                .begin();
    }

    private void acquired(Answer answer) {
        if (!(answer instanceof Answer.LeaseGranted granted)) {
            state = State.IDLE;
            fail(
                    answer instanceof Answer.Rejected rejected
                            ? rejected.code()
                            : ErrorCode.UNAVAILABLE);
            return;
        }
        if (used.add(granted.epoch())) {
            state = State.TAKEN;
            Tenure begun = new Tenure(this, granted.epoch(), granted.view());
            tenure = Optional.of(begun);
            begun.begin();
        } else {
            release(granted.epoch(), this::acquireIfAwaited);
        }
    }

    private void acquireIfAwaited() {
        if (!waiting.isEmpty()) {
            acquire();
        }
    }

    private void release(long epoch, Runnable then) {
        state = State.RELEASING;
        new Errand(
                        life,
                        new Command.ReleaseLease(volume.id(), life.holder(), epoch),
                        answer -> {
                            state = State.IDLE;
                            then.run();
                        })
                .begin();
    }

    void serves() {
        List<Reply<Route>> ready = List.copyOf(waiting);
        waiting.clear();
        ready.forEach(this::attach); // it may be over already
    }

    private void fail(ErrorCode code) {
        List<Reply<Route>> failed = List.copyOf(waiting);
        waiting.clear();
        failed.forEach(reply -> reply.failed(code, volume + " is not to be had here"));
    }

    /** As an operator asks: another server takes over from a coordinator that serves on. */
    void handOver(ServerId to) {
        if (serving() && successor.isEmpty() && !to.equals(life.server().id())) {
            successor = Optional.of(to);
            Tenure ending = tenure.orElseThrow();
            new Errand(
                            life,
                            new Command.ReleaseLease(volume.id(), life.holder(), ending.epoch()),
                            answer -> passOn(to, ending))
                    .begin();
        }
    }

    void resigned(Tenure ended) {
        tenure = Optional.empty();
        if (successor.isPresent()) {
            state = State.IDLE;
            ended.hold();
            life.after(PASS_ON, () -> settle(ended));
        } else {
            ended.lose();
            release(ended.epoch(), this::acquireIfAwaited);
        }
    }

    /** With a session open at the successor, all who come from here find it. */
    private void passOn(ServerId to, Tenure ended) {
        life.frontEnd()
                .forwarder()
                .open(
                        volume.id(),
                        volume.name(),
                        to,
                        new Reply<>() {
                            @Override
                            public void done(Route route) {
                                settle(ended);
                                route.volume().detach();
                            }

                            @Override
                            public void failed(ErrorCode code, String message) {
                                settle(ended);
                            }
                        });
    }

    private void settle(Tenure ended) {
        if (ended.settle()) {
            successor = Optional.empty();
            fail(ErrorCode.HELD);
            if (ended.over()) {
                ended.lose();
            } else {
                ended.coordinator().resign("handed over");
            }
        }
    }

    /** The process has ended. */
    void ended() {
        tenure.ifPresent(Tenure::ended);
        tenure = Optional.empty();
        waiting.clear();
    }
}
