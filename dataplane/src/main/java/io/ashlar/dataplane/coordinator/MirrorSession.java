package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.LocationRow;
import java.util.ArrayDeque;
import java.util.List;

/** What the coordinator knows of one mirror of the extent, and its session with it. */
final class MirrorSession {

    /** Where the session stands. */
    enum State {
        /** None; the link may be down. */
        NONE,
        /** {@code Fence} is sent. */
        FENCING,
        /** {@code Fenced} has come: requests may be sent. */
        READY,
        /** The mirror answered that it cannot serve; tried again later. */
        FAILED
    }

    private record Ask(long id, long queuedAt) {}

    private static final long LONG_AGO = Long.MAX_VALUE / 2;

    private final LocationRow location;

    /** Whether the mirror is on the coordinator's own server. */
    private final boolean local;

    /** Whether its server's session was alive when the lease was granted. */
    private final boolean expected;

    /** Unanswered in this session, oldest first. */
    private final ArrayDeque<Ask> asks = new ArrayDeque<>();

    /** Of the session; each change forgets its asks and reads. */
    private State state = State.NONE;

    /** Whether the link to its server is up; without it there is no session. */
    private boolean linkUp;

    /** The number of the latest session; it only grows. Answers with another are dropped. */
    private long conn;

    /** When {@link #state} was last set. */
    private long stateSince;

    /** The end of its journal, as of the last {@code Fenced}. */
    private Position last = Position.START;

    /** The highest seq that it knew to be committed at the last {@code Fenced}; 0 if unknown. */
    private long floor;

    /** Whether it may have lost unflushed changes; until it is activated or resynced. */
    private boolean suspect;

    /** Blocks that an earlier resync left to copy, as of the last {@code Fenced}. */
    private BlockSet stale = new BlockSet();

    /** Every change up to this seq is appended there. Only a fence or a resync sets it back. */
    private long acked;

    /** Until when its promise is relied on; it only grows, and outlives sessions. */
    private long readLeaseUntil;

    /** Whether it has ever promised, so that {@link #readLeaseUntil} is a time. */
    private boolean everGranted;

    /** When a promise was last asked for; long ago in a new session. */
    private long askedAt;

    /** Whether it has answered an ask in this session, so that {@link #heardAt} is a time. */
    private boolean heard;

    /** When the latest ask that it answered was sent. */
    private long heardAt;

    /** The id of the next ask; never used twice. */
    private long nextAsk = 1;

    /** What its device last said that it has room for; unbounded before. */
    private long freeBytes = Long.MAX_VALUE;

    /** Whether that was said before the extent fell idle: others may have filled the device. */
    private boolean freeSpaceOutdated;

    /** Bytes of that room which unacknowledged changes take; exact only while room is scarce. */
    private long bytesInFlight;

    /** Reads without an answer in this session. */
    private int reading;

    /** Whether a read was ever taken from it, so that {@link #readTimedOutAt} is a time. */
    private boolean readTimedOut;

    /** When a read last went elsewhere because it had waited here. */
    private long readTimedOutAt;

    /** Its sessions have numbers above {@code sessionNumberBase}. */
    MirrorSession(
            LocationRow location,
            boolean local,
            boolean expected,
            long sessionNumberBase,
            long now) {
        this.conn = sessionNumberBase;
        this.location = location;
        this.local = local;
        this.expected = expected;
        this.stateSince = now;
    }

    MirrorId mirror() {
        return location.mirror();
    }

    ServerId server() {
        return location.server();
    }

    DeviceId device() {
        return location.device();
    }

    boolean local() {
        return local;
    }

    /** Whether its server's session was alive when the lease was granted. */
    boolean expected() {
        return expected;
    }

    State state() {
        return state;
    }

    boolean ready() {
        return state == State.READY;
    }

    boolean linkUp() {
        return linkUp;
    }

    long conn() {
        return conn;
    }

    /** The link came up or went down; either ends the session. */
    void link(boolean up, long now) {
        linkUp = up;
        become(State.NONE, now);
    }

    /** Ends the session; the next fence has a higher number. */
    void reset(long now) {
        become(State.NONE, now);
    }

    /** {@code Fence} is being sent: a new session number. */
    long fencing(long now) {
        become(State.FENCING, now);
        return ++conn;
    }

    void fenced(MirrorReply.Fenced answer, long now) {
        become(State.READY, now);
        last = answer.last();
        floor = answer.floor();
        acked = last.seq();
        suspect = answer.suspect();
        stale = answer.stale();
        updateFreeSpace(answer.roomBytes());
    }

    void failed(long now) {
        become(State.FAILED, now);
    }

    private void become(State next, long now) {
        state = next;
        stateSince = now;
        asks.clear();
        heard = false;
        askedAt = now - LONG_AGO;
        reading = 0;
    }

    /** How long the session has stood where it stands. */
    long inStateFor(long now) {
        return now - stateSince;
    }

    /** As of the last {@code Fenced}. */
    Position last() {
        return last;
    }

    /**
     * Up to which seq its changes are the extent's own. Those above its floor may come from a
     * coordinator that was restored with its memory, and gave out their positions twice (H35).
     */
    long lastShared(List<EpochStart> history) {
        long shared = SharedHistory.lastShared(last, history);
        return floor > 0 ? Math.min(shared, floor) : shared;
    }

    boolean suspect() {
        return suspect;
    }

    void trusted() {
        suspect = false;
    }

    BlockSet stale() {
        return stale;
    }

    /** Every change up to this seq is appended there. */
    long acked() {
        return acked;
    }

    void written(long through, long space) {
        acked = Math.max(acked, through);
        updateFreeSpace(space);
    }

    private void updateFreeSpace(long bytes) {
        freeBytes = bytes;
        freeSpaceOutdated = false;
    }

    boolean freeSpaceOutdated() {
        return freeSpaceOutdated;
    }

    /** Its promise is not renewed for now; whoever needs the mirror again asks at once. */
    void lapse(long now) {
        freeSpaceOutdated = true;
        if (asks.isEmpty()) {
            askedAt = now - LONG_AGO;
        }
    }

    /** Whether an {@code Ask} is unanswered. */
    boolean asked() {
        return !asks.isEmpty();
    }

    /** A resync start set the mirror's position. */
    void startedAt(long seq) {
        acked = seq;
    }

    /** What room its device had when it last said so, in bytes. */
    long freeBytes() {
        return freeBytes;
    }

    /** What of that is taken by changes that it has not acknowledged ({@link SpaceCheck#cost}). */
    long bytesInFlight() {
        return bytesInFlight;
    }

    void setBytesInFlight(long bytes) {
        bytesInFlight = bytes;
    }

    /** Whether it is time to renew the promise. A mirror that is behind is not asked as often. */
    boolean askDue(long now, Timing timing) {
        return now - askedAt >= (asked() ? timing.term() : timing.askEvery());
    }

    /** A promise is being asked for; the answer counts from now. */
    long ask(long now) {
        askedAt = now;
        asks.add(new Ask(nextAsk, now));
        return nextAsk++;
    }

    void readLeaseGranted(MirrorReply.Promised answer, Timing timing) {
        updateFreeSpace(answer.roomBytes());
        while (!asks.isEmpty() && asks.peek().id() <= answer.id()) {
            Ask ask = asks.remove();
            if (ask.id() == answer.id()) {
                heard = true;
                heardAt = ask.queuedAt();
                readLeaseUntil =
                        everGranted
                                ? Math.max(readLeaseUntil, ask.queuedAt() + timing.reliedOn())
                                : ask.queuedAt() + timing.reliedOn();
                everGranted = true;
            }
        }
    }

    boolean readLeaseValid(long now) {
        return everGranted && now - readLeaseUntil < 0;
    }

    /** Whether it has answered, in this session, what it was asked at {@code then} or later. */
    boolean answeredSince(long then) {
        return heard && heardAt - then >= 0;
    }

    /** How long the oldest unanswered {@code Ask} has waited. */
    long silentFor(long now) {
        Ask oldest = asks.peek();
        return oldest == null ? 0 : now - oldest.queuedAt();
    }

    /** Reads under way there. */
    int reading() {
        return reading;
    }

    void readSent() {
        reading++;
    }

    void readEnded() {
        reading = Math.max(0, reading - 1);
    }

    /** A read was taken elsewhere because it had waited there for too long. */
    void readTimedOut(long now) {
        readTimedOut = true;
        readTimedOutAt = now;
    }

    /** Whether that was a moment ago, so that it is asked only if nobody else can be. */
    boolean slowForReads(long now, Timing timing) {
        return readTimedOut && now - readTimedOutAt < timing.slowLimit();
    }
}
