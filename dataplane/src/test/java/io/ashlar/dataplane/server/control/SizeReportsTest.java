package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Reachability;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MirrorSpace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests which sizes a server sends to the leader, and when. */
class SizeReportsTest {

    private static final Holder SELF = new Holder(new ServerId("s1"), 1);
    private static final DeviceId DEVICE = new DeviceId(new UUID(4, 1));
    private static final int MIRRORS = SizeReports.MAX_ENTRIES;

    private final List<MirrorSpace> mirrors = new ArrayList<>();
    private final List<Query.ReportSizes> sent = new ArrayList<>();
    private final Reachability leader = new Reachability();
    private final SizeReports reports =
            new SizeReports(
                    SELF, ScriptedClient.NONE.answer(Query.ReportSizes.class, this::receive));
    private boolean losesReply;
    private long now;

    private Answer receive(Query.ReportSizes report) {
        sent.add(report);
        Answer answer = leader.heard(sent.getLast());
        if (losesReply) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "the reply was lost");
        }
        return answer;
    }

    SizeReportsTest() {
        for (int i = 1; i <= MIRRORS; i++) {
            mirrors.add(space(i, 4096));
        }
        reports.add(DEVICE, reply -> reply.accept(Optional.of(List.copyOf(mirrors))));
    }

    private static MirrorSpace space(long mirror, long bytes) {
        return new MirrorSpace(
                new MirrorId(mirror), true, List.of(), List.of(new MirrorSpace.Span(0, 0, bytes)));
    }

    /** Returns the mirrors that a poll sends. */
    private List<MirrorSpace> poll() {
        sent.clear();
        now += Duration.ofSeconds(5).toNanos();
        reports.poll(now);
        return sent.stream().flatMap(report -> report.changed().stream()).toList();
    }

    @Test
    void idleMirrorsAreSentOnce() {
        assertEquals(mirrors, poll());
        assertEquals(
                List.of(List.of(), List.of(DEVICE)),
                sent.stream().map(Query.ReportSizes::listed).toList());
        assertEquals(List.of(), poll());
        mirrors.set(0, space(1, 8192));
        MirrorId gone = mirrors.removeLast().mirror();
        assertEquals(List.of(space(1, 8192), MirrorSpace.empty(gone)), poll());
    }

    @Test
    void aNewLeaderGetsAllSizes() {
        poll();
        leader.restart();
        assertEquals(mirrors, poll());
        assertEquals(List.of(), poll());
    }

    @Test
    void aLostReplyLosesNoChange() {
        poll();
        mirrors.set(0, space(1, 8192));
        losesReply = true;
        assertThrows(StorageException.class, this::poll);
        losesReply = false;
        mirrors.set(0, space(1, 4096));
        assertEquals(List.of(space(1, 8192)), poll());
        assertEquals(List.of(space(1, 4096)), poll());
    }

    @Test
    void longReportsDelayTheNextChangesButNotTheCountOrANewLeader() {
        for (int i = MIRRORS + 1; i <= 6 * MIRRORS; i++) {
            mirrors.add(space(i, 4096));
        }
        poll();
        assertEquals(SizeReports.INTERVAL, reports.pause());
        leader.restart();
        assertEquals(mirrors, poll());

        mirrors.set(0, space(1, 8192));
        assertEquals(List.of(), poll());
        assertEquals(List.of(), poll());
        assertEquals(List.of(space(1, 8192)), poll());
    }
}
