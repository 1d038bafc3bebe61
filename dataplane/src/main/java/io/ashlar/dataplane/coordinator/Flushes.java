package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.FlushedPosition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Barriers (P4). A flush is done when every required mirror has made durable everything that had a
 * seq when the flush came, and all of that is committed. A mirror that becomes required while a
 * flush is open has to answer it too.
 *
 * <p>Flushes of the same changes share a barrier. One that is foreseen travels with its last
 * change.
 */
final class Flushes {

    private record Flush(
            long through, Set<MirrorId> answered, List<Reply<Done>> replies, long askedAt) {}

    /** Before the first flush: what an earlier coordinator acknowledged may not be durable. */
    private static final long NOTHING = -1;

    private final ExtentState state;
    private final Writes writes;
    private final BooleanSupplier readLeasesValid;
    private final FlushPredictor predictor = new FlushPredictor();
    private final SequencedMap<Long, Flush> open = new LinkedHashMap<>();
    private long durable = NOTHING;

    /**
     * Without any.
     *
     * @param readLeasesValid whether no later coordinator can have acknowledged anything
     */
    Flushes(ExtentState state, Writes writes, BooleanSupplier readLeasesValid) {
        this.state = state;
        this.writes = writes;
        this.readLeasesValid = readLeasesValid;
    }

    /**
     * A barrier from before the question serves only while the promises hold: a later coordinator
     * may have acknowledged writes since.
     */
    void submit(Reply<Done> reply) {
        long through = writes.lastSeq();
        predictor.asked(through);
        Map.Entry<Long, Flush> newest = open.lastEntry();
        if (clean() && readLeasesValid.getAsBoolean()) {
            reply.done(Done.DONE);
        } else if (newest != null
                && newest.getValue().through() == through
                && readLeasesValid.getAsBoolean()) {
            newest.getValue().replies().add(reply);
        } else {
            begin(List.of(reply));
        }
    }

    /** Whether every change is durable. */
    private boolean clean() {
        return durable == writes.lastSeq();
    }

    /** Whether a flush of the volume has nothing to do here, and nothing to learn. */
    boolean canBeSkipped() {
        return clean() && predictor.knows(durable);
    }

    boolean inFlight() {
        return !open.isEmpty();
    }

    /** A change got its seq, and was sent. */
    void sequenced() {
        if (predictor.expects(writes.lastSeq())) {
            begin(List.of());
        }
    }

    private void begin(List<Reply<Done>> replies) {
        long id = state.nextRequest();
        Flush flush =
                new Flush(writes.lastSeq(), new HashSet<>(), new ArrayList<>(replies), state.now());
        open.put(id, flush);
        for (MirrorSession session : state.required()) {
            if (session.ready()) {
                state.send(session, new MirrorRequest.Flush(id, flush.through()));
            }
        }
    }

    /**
     * Sends the open flushes that {@code session} has not answered; after the writes they cover.
     */
    void resend(MirrorSession session) {
        open.forEach((id, flush) -> {
            if (!flush.answered().contains(session.mirror())) {
                state.send(session, new MirrorRequest.Flush(id, flush.through()));
            }
        });
    }

    void received(MirrorSession session, MirrorReply.Flushed reply) {
        Flush flush = open.get(reply.id());
        if (flush != null) {
            flush.answered().add(session.mirror());
            advance();
        }
    }

    /** Whether some flush has waited for {@code session} since before {@code then}. */
    boolean waitsSince(MirrorSession session, long then) {
        for (Flush flush : open.values()) {
            if (flush.askedAt() - then < 0 && !flush.answered().contains(session.mirror())) {
                return true;
            }
        }
        return false;
    }

    /** Answers what is done. */
    void advance() {
        if (open.isEmpty()) {
            return;
        }
        List<Reply<Done>> done = new ArrayList<>();
        long before = durable;
        open.values()
                .removeIf(flush -> {
                    boolean complete = complete(flush);
                    if (complete) {
                        durable = Math.max(durable, flush.through());
                        done.addAll(flush.replies());
                    }
                    return complete;
                });
        if (durable > Math.max(before, 0)) {
            report();
        }
        done.forEach(reply -> reply.done(Done.DONE));
    }

    /** Members may hold an earlier coordinator's last change under different epochs. */
    private void report() {
        long epoch = durable >= writes.firstSeq() ? state.epoch : 0;
        state.port.flushed(
                new ExtentFlush(state.extent(), state.epoch, new FlushedPosition(epoch, durable)));
    }

    private boolean complete(Flush flush) {
        if (writes.committed() < flush.through()) {
            return false;
        }
        for (MirrorSession session : state.required()) {
            if (!flush.answered().contains(session.mirror())) {
                return false;
            }
        }
        return true;
    }
}
