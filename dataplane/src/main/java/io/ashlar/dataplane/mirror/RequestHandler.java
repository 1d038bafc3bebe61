package io.ashlar.dataplane.mirror;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.store.Roster;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;

/**
 * Executes the requests of a mirror's current session. {@link Mirror} has already checked on
 * arrival that each request belongs to that session. Requests are submitted to the device in
 * arrival order, and answered only if the session is still current.
 */
final class RequestHandler {

    private static final int TAIL_BYTES = 1 << 20;

    private final Mirror mirror;
    private final JournalState journal;
    private final RecentDamage damage;
    private final MirrorPort port;

    /**
     * Requests that are held back while the record that starts a resync is being appended. If they
     * were not, and the device rejected that record, a later write could continue the old journal,
     * and the list of stale blocks would be lost.
     */
    private final ArrayDeque<MirrorRequest> heldRequests = new ArrayDeque<>();

    private boolean starting;

    RequestHandler(Mirror mirror, JournalState journal, RecentDamage damage, MirrorPort port) {
        this.mirror = mirror;
        this.journal = journal;
        this.damage = damage;
        this.port = port;
    }

    void handle(MirrorRequest request) {
        boolean heartbeat =
                request instanceof MirrorRequest.Ask || request instanceof MirrorRequest.Release;
        if (starting && !heartbeat) {
            heldRequests.add(request);
            return;
        }
        switch (request) {
            case MirrorRequest.Fence _ ->
                    throw new IllegalStateException("a fence must be handled by Mirror");
            case MirrorRequest.Ask ask -> ask(ask);
            case MirrorRequest.Release _ -> mirror.releaseReadLease();
            case MirrorRequest.Write write -> write(write.record());
            case MirrorRequest.Flush flush -> flush(flush);
            case MirrorRequest.Member member -> member(member.roster());
            case MirrorRequest.Read read -> query(new StoreRequest.Read(read.range()), read.id());
            case MirrorRequest.ListRuns list ->
                    query(new StoreRequest.ListRuns(list.query()), list.id());
            case MirrorRequest.ListChanged list ->
                    query(new StoreRequest.ListChanged(list.after()), list.id());
            case MirrorRequest.ListCuts list -> query(new StoreRequest.ListCuts(), list.id());
            case MirrorRequest.ReadAsOf _ ->
                    throw new IllegalStateException("a snapshot read must be handled by Mirror");
            case MirrorRequest.ReadTail tail ->
                    query(new StoreRequest.ReadTail(tail.from(), tail.to(), TAIL_BYTES), tail.id());
            case MirrorRequest.ReadImage image ->
                    query(new StoreRequest.ReadImage(image.page(), image.mask()), image.id());
            case MirrorRequest.StartResync start -> {
                starting = true;
                append(
                        new JournalRecord.ResyncStart(
                                start.start(), start.stale(), start.cuts().orElse(List.of())),
                        () -> new MirrorReply.Copied(start.id()));
            }
            case MirrorRequest.CopyPage copy -> {
                damage.repairing(copy.image().page());
                append(
                        new JournalRecord.CopyPage(copy.image()),
                        () -> new MirrorReply.Copied(copy.id()));
            }
            case MirrorRequest.ListZeros list -> query(new StoreRequest.ListZeros(), list.id());
            case MirrorRequest.CopyZeros copy ->
                    append(
                            new JournalRecord.CopyZeros(copy.run()),
                            () -> new MirrorReply.Copied(copy.id()));
            case MirrorRequest.JoinReady join -> joinReady(join);
            case MirrorRequest.Repair repair -> {
                damage.repairing(repair.block() / Blocks.PER_PAGE);
                port.submit(
                        new StoreRequest.Append(
                                new JournalRecord.Repair(
                                        repair.block(), repair.seq(), repair.payload())),
                        answer -> {});
            }
        }
    }

    private void ask(MirrorRequest.Ask ask) {
        journal.raiseFloor(ask.floor());
        if (mirror.grantReadLease()) {
            mirror.reply(mirror.session(), new MirrorReply.Promised(ask.id(), port.roomBytes()));
        }
    }

    private void write(JournalRecord.Write record) {
        long seq = record.position().seq();
        if (seq < journal.nextSeq()) {
            if (seq <= journal.last().seq()) {
                mirror.reply(mirror.session(), written());
            } // else the first copy is in flight and will be answered
        } else if (seq == journal.nextSeq()) {
            append(record, this::written);
        } else {
            mirror.fail(
                    mirror.session(),
                    ErrorCode.INVALID,
                    "write " + seq + " after " + (journal.nextSeq() - 1) + " would leave a gap");
        }
    }

    private MirrorReply written() {
        return new MirrorReply.Written(journal.last().seq(), port.roomBytes());
    }

    private void append(JournalRecord record, Supplier<MirrorReply> reply) {
        Session asked = mirror.session();
        journal.submit(record);
        port.submit(
                new StoreRequest.Append(record),
                answer -> {
                    switch (answer) {
                        case StoreAnswer.Done _ -> {
                            journal.appended(record);
                            mirror.reply(asked, reply.get());
                        }
                        case StoreAnswer.Failed failed -> {
                            journal.refused();
                            mirror.fail(asked, failed.code(), failed.message());
                        }
                        default -> throw unexpected(answer);
                    }
                    if (record instanceof JournalRecord.ResyncStart) {
                        started(asked);
                    }
                    mirror.answered();
                });
    }

    /** Executes the held requests, unless the session has ended. */
    private void started(Session asked) {
        starting = false;
        List<MirrorRequest> held = List.copyOf(heldRequests);
        heldRequests.clear();
        for (MirrorRequest request : held) {
            if (asked.equals(mirror.session())) {
                handle(request);
            }
        }
    }

    private void flush(MirrorRequest.Flush flush) {
        if (flush.through() >= journal.nextSeq()) {
            mirror.fail(
                    mirror.session(),
                    ErrorCode.INVALID,
                    "flush through " + flush.through() + " without the writes before it");
            return;
        }
        sync(() -> mirror.reply(mirror.session(), new MirrorReply.Flushed(flush.id())));
    }

    /**
     * Syncs the device and then runs {@code next}. A failed sync is never retried: the unsynced
     * data may be lost, so the mirror is marked as suspect (P5).
     */
    private void sync(Runnable next) {
        Session asked = mirror.session();
        port.submit(
                new StoreRequest.Sync(),
                answer -> {
                    if (answer instanceof StoreAnswer.Failed failed) {
                        mirror.suspect();
                        mirror.fail(asked, failed.code(), failed.message());
                    } else if (asked.equals(mirror.session())) {
                        next.run();
                    }
                });
    }

    private void member(Roster roster) {
        mirror.persist(unsuspected(roster), () -> {});
        damage.take(port.now()).forEach(mirror::report);
        mirror.upToDate();
    }

    private void joinReady(MirrorRequest.JoinReady join) {
        if (join.through() >= journal.nextSeq()) {
            mirror.fail(
                    mirror.session(),
                    ErrorCode.INVALID,
                    "JoinReady arrived before the writes that it covers");
            return;
        }
        // 1. Make all data durable. 2. Clear the suspect flag. 3. Reply, after which the mirror may
        // be proposed as a member (H7).
        sync(() -> {
            Session asked = mirror.session();
            mirror.upToDate();
            mirror.persist(
                    unsuspected(mirror.standing().roster()),
                    () -> mirror.reply(asked, new MirrorReply.Ready(join.id())));
        });
    }

    private Standing unsuspected(Roster roster) {
        Standing now = mirror.standing();
        return new Standing(now.accepted(), false, now.maxTermNanos(), roster);
    }

    private void query(StoreRequest request, long id) {
        Session asked = mirror.session();
        port.submit(
                request,
                answer -> {
                    switch (answer) {
                        case StoreAnswer.Blocks blocks ->
                                mirror.reply(asked, new MirrorReply.Blocks(id, blocks.payload()));
                        case StoreAnswer.Changed changed ->
                                mirror.reply(asked, new MirrorReply.Changed(id, changed.blocks()));
                        case StoreAnswer.Cuts cuts ->
                                mirror.reply(
                                        asked,
                                        new MirrorReply.Cuts(id, cuts.cuts(), cuts.nextBytes()));
                        case StoreAnswer.Runs runs ->
                                mirror.reply(asked, new MirrorReply.Runs(id, runs.runs()));
                        case StoreAnswer.Image image ->
                                mirror.reply(asked, new MirrorReply.Image(id, image.image()));
                        case StoreAnswer.Zeros zeros ->
                                mirror.reply(asked, new MirrorReply.Zeros(id, zeros.runs()));
                        case StoreAnswer.Tail tail ->
                                mirror.reply(asked, new MirrorReply.Tail(id, tail.records()));
                        case StoreAnswer.Corrupt corrupt ->
                                mirror.reply(
                                        asked,
                                        new MirrorReply.Corrupt(id, corrupt.bad(), corrupt.seqs()));
                        case StoreAnswer.Failed failed ->
                                mirror.fail(asked, failed.code(), failed.message());
                        case StoreAnswer.Done _, StoreAnswer.Verified _ -> throw unexpected(answer);
                    }
                });
    }

    private static IllegalStateException unexpected(StoreAnswer answer) {
        return new IllegalStateException("the device answered " + answer);
    }
}
