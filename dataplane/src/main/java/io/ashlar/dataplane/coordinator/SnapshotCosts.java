package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * What a snapshot of one extent may take of each device, asked of its mirrors before it is cut: a
 * cut that has its seq is refused by nobody (protocol.md, "Full devices").
 */
final class SnapshotCosts {

    /** So old an answer is asked for again. */
    private static final long FRESH = Duration.ofSeconds(1).toNanos();

    private static final long UNKNOWN = -1;

    private final ExtentState state;
    private final Map<MirrorId, Answer> answers = new HashMap<>();

    /** What a mirror said, or is to say, in one session. */
    private record Answer(long conn, long id, long askedAt, long bytes) {}

    SnapshotCosts(ExtentState state) {
        this.state = state;
    }

    /** Whether all required mirrors have said it a moment ago; those that have not are asked. */
    boolean known() {
        boolean all = true;
        for (MirrorSession session : state.required()) {
            Answer answer = answers.get(session.mirror());
            boolean fresh =
                    answer != null
                            && answer.conn == session.conn()
                            && state.now() - answer.askedAt < FRESH;
            if (!fresh && session.ready()) {
                long id = state.nextRequest();
                answers.put(session.mirror(), new Answer(session.conn(), id, state.now(), UNKNOWN));
                state.send(session, new MirrorRequest.ListCuts(id));
            }
            all &= fresh && answer != null && answer.bytes != UNKNOWN;
        }
        return all;
    }

    void received(MirrorSession session, MirrorReply.Cuts reply) {
        answers.computeIfPresent(
                session.mirror(),
                (_, asked) ->
                        asked.id == reply.id()
                                ? new Answer(asked.conn, asked.id, asked.askedAt, reply.nextBytes())
                                : asked);
    }

    /**
     * Whether the devices have room for a snapshot of all these extents, of which all is known.
     *
     * @param together so many volumes are to have one at the same instant. None knows what the
     *     others take; but if each device has room for as many as this one, it has room for all,
     *     for one of them takes the most.
     */
    static boolean fit(Collection<SnapshotCosts> extents, int together) {
        Map<DeviceId, Long> left = new HashMap<>();
        for (SnapshotCosts extent : extents) {
            for (MirrorSession session : extent.state.required()) {
                left.merge(session.device(), session.freeBytes(), Math::min);
            }
        }
        for (SnapshotCosts extent : extents) {
            for (MirrorSession session : extent.state.required()) {
                Answer answer = extent.answers.get(session.mirror());
                long takes =
                        session.bytesInFlight() + (answer == null ? 0 : together * answer.bytes);
                left.merge(session.device(), -takes, Long::sum);
            }
        }
        return left.values().stream().allMatch(bytes -> bytes >= 0);
    }
}
