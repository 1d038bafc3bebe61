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
 * Tracks an extent's flushes (protocol.md, guarantee P4). A flush covers every change that already
 * had a sequence number (seq) when the flush arrived. It completes when those changes are
 * committed, and are durable on every mirror that must acknowledge writes. That includes a mirror
 * that begins to join the in-sync set while the flush is in progress.
 *
 * <p>Flushes that cover the same changes share one round trip. If {@code FlushPredictor} expects a
 * flush after a change, that flush is sent right after the change, before the client asks for it.
 */
final class Flushes {

    private record Flush(
            long through, Set<MirrorId> answered, List<Reply<Done>> replies, long askedAt) {}

    /**
     * The value of {@code durable} before the first flush, when an earlier coordinator's writes may
     * not be durable.
     */
    private static final long NOTHING = -1;

    private final ExtentState state;
    private final Writes writes;
    private final BooleanSupplier readLeasesValid;
    private final FlushPredictor predictor = new FlushPredictor();
    private final SequencedMap<Long, Flush> open = new LinkedHashMap<>();
    private long durable = NOTHING;

    /**
     * Creates the tracker.
     *
     * @param readLeasesValid a check that all read leases are valid, which means that no newer
     *     coordinator can have acknowledged a write
     */
    Flushes(ExtentState state, Writes writes, BooleanSupplier readLeasesValid) {
        this.state = state;
        this.writes = writes;
        this.readLeasesValid = readLeasesValid;
    }

    /**
     * Submits a flush. It shares the result of an earlier flush only while the read leases are
     * valid. Without them, a newer coordinator may have acknowledged writes that the earlier flush
     * does not cover.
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

    boolean isDurable(long seq) {
        return durable >= seq;
    }

    /**
     * Replies once the change with this seq is durable. This does not count as a requested flush.
     */
    void makeDurable(long seq, Reply<Done> reply) {
        if (isDurable(seq)) {
            reply.done(Done.DONE);
            return;
        }
        open.values().stream()
                .filter(flush -> flush.through() >= seq)
                .findFirst()
                .ifPresentOrElse(flush -> flush.replies().add(reply), () -> begin(List.of(reply)));
    }

    /** Whether every change is durable. */
    private boolean clean() {
        return durable == writes.lastSeq();
    }

    /** Whether all changes are durable and the predictor has already seen this flush. */
    boolean canBeSkipped() {
        return clean() && predictor.knows(durable);
    }

    boolean inFlight() {
        return !open.isEmpty();
    }

    /** Sends a predicted flush after a change has been sequenced and sent. */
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

    /** Resends the flushes that a mirror has not answered. Call it after resending the writes. */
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

    /** Whether a write or a flush has been waiting for this mirror since before {@code then}. */
    boolean writeOrFlushWaitsSince(MirrorSession session, long then) {
        if (writes.lacksSince(session) - then < 0) {
            return true;
        }
        for (Flush flush : open.values()) {
            if (flush.askedAt() - then < 0 && !flush.answered().contains(session.mirror())) {
                return true;
            }
        }
        return false;
    }

    /** Replies to the flushes that are complete. */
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

    /**
     * Reports the flushed position to the metadata group. If an earlier coordinator made the last
     * flushed change, the epoch is reported as 0, because members may hold that change under
     * different epochs.
     */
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
