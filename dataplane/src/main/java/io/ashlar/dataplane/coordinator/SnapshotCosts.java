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
 * Asks an extent's mirrors how much space a new snapshot may take on their devices. The check must
 * come before the snapshot is taken, because a mirror cannot reject a snapshot once the coordinator
 * has given it a sequence number (protocol.md, "Full devices").
 */
final class SnapshotCosts {

    /** Answers older than this are requested again. */
    private static final long FRESH = Duration.ofSeconds(1).toNanos();

    private static final long UNKNOWN = -1;

    private final ExtentState state;
    private final Map<MirrorId, Answer> answers = new HashMap<>();

    /**
     * A request for a snapshot's cost in one session with a mirror, and the mirror's answer once it
     * has arrived.
     */
    private record Answer(long conn, long id, long askedAt, long bytes) {}

    SnapshotCosts(ExtentState state) {
        this.state = state;
    }

    /** Whether all required mirrors have answered recently. Queries those that have not. */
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
     * Whether the devices have space for a snapshot of these extents. The costs of all extents must
     * be known.
     *
     * @param together the number of volumes in the group snapshot. A volume does not know the other
     *     volumes' costs, so it multiplies its own cost by this number. The check of the most
     *     expensive volume then covers the whole group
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
