package io.ashlar.dataplane.server.probe;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.ProbeWindows;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;

/**
 * Schedules the probes of one other server, and records their results. A probe is a PING, and a
 * large probe is a PING behind a large message. Times are nanoseconds of a monotonic clock.
 */
final class LinkHistory {

    private static final int PINGS_PER_LARGE_PROBE = 8;

    /** A little less than the shortest retransmission timeout of Linux. */
    private static final long LATE_NANOS = Duration.ofMillis(150).toNanos();

    /** The transfer time of a large probe at about 175 Mbit/s. */
    private static final long SLOW_NANOS = Duration.ofMillis(12).toNanos();

    /** The round trips that TCP's slow start needs for a large probe on a fast link. */
    private static final int ROUND_TRIPS_PER_LARGE_PROBE = 6;

    /**
     * A link that fails entirely does not lose this many large probes, and only those, in a row.
     */
    private static final int STALLS_TO_REPORT = 3;

    /** Longer than a handshake waits for its retransmissions after an outage: 3 s of PINGs. */
    private static final int SMALL_PACKET_PONGS_TO_REPORT = 12;

    private static final long NO_SAMPLE = Long.MAX_VALUE;

    private enum Kind {
        SMALL,
        LARGE,
        /** It waits behind another probe, so its time says nothing. */
        QUEUED
    }

    private record Probe(Kind kind, long sentAt, long retransmissions) {}

    private final ArrayDeque<Probe> inFlight = new ArrayDeque<>();

    /** The shortest transfer time of each completed window, newest first; 0 without a sample. */
    private final ArrayDeque<Long> transferNanos = new ArrayDeque<>();

    private int untilLarge = 1;
    private int consecutiveStalls;
    private int smallPacketPongs;
    private long fastestSmall = NO_SAMPLE;
    private long fastestLarge = NO_SAMPLE;
    private int answered;
    private int broken;
    private int stalled;
    private int lossy;
    private int slow;

    /**
     * Records a PING, and returns whether a large message must be sent before it.
     *
     * @param retransmissions the connection's count of retransmitted segments
     */
    boolean pinging(long now, long retransmissions) {
        Kind kind = !inFlight.isEmpty() ? Kind.QUEUED : untilLarge <= 0 ? Kind.LARGE : Kind.SMALL;
        untilLarge = kind == Kind.LARGE ? PINGS_PER_LARGE_PROBE - 1 : untilLarge - 1;
        inFlight.add(new Probe(kind, now, retransmissions));
        return kind == Kind.LARGE;
    }

    /** Records the answer to the oldest PING. */
    void ponged(long now, long retransmissions) {
        Probe probe = inFlight.poll();
        if (probe == null) {
            return;
        }
        answered |= 1;
        smallPacketPongs = 0;
        long nanos = now - probe.sentAt;
        if (probe.kind == Kind.LARGE) {
            consecutiveStalls = 0;
            fastestLarge = Math.min(fastestLarge, nanos);
        } else if (probe.kind == Kind.SMALL) {
            fastestSmall = Math.min(fastestSmall, nanos);
            // The kernel of a paused process acknowledges in time, so nothing is retransmitted.
            lossy |= nanos >= LATE_NANOS && retransmissions > probe.retransmissions ? 1 : 0;
        }
    }

    /**
     * Records an answer on a connection with small packets, while the ordinary one does not
     * complete its handshake. A TLS handshake needs large packets.
     */
    void pongedWithSmallPackets() {
        answered |= 1;
        smallPacketPongs = Math.min(smallPacketPongs + 1, SMALL_PACKET_PONGS_TO_REPORT);
        stalled |= smallPacketPongs == SMALL_PACKET_PONGS_TO_REPORT ? 1 : 0;
    }

    /** Records that the connection broke. The next one begins with a small and a large probe. */
    void broke() {
        Probe oldest = inFlight.peek();
        if (oldest != null && oldest.kind == Kind.LARGE) {
            consecutiveStalls++;
            stalled |= consecutiveStalls >= STALLS_TO_REPORT ? 1 : 0;
        }
        broken |= 1;
        inFlight.clear();
        untilLarge = 1;
    }

    /** Ends the current window. Its fastest probes count, because they had the least queueing. */
    void endWindow() {
        long transfer =
                fastestLarge == NO_SAMPLE || fastestSmall == NO_SAMPLE
                        ? 0
                        : Math.max(0, fastestLarge - ROUND_TRIPS_PER_LARGE_PROBE * fastestSmall);
        transferNanos.addFirst(transfer);
        if (transferNanos.size() >= ProbeWindows.KEPT) {
            transferNanos.removeLast();
        }
        fastestSmall = NO_SAMPLE;
        fastestLarge = NO_SAMPLE;
        slow = ProbeWindows.advance(slow | (transfer >= SLOW_NANOS ? 1 : 0));
        answered = ProbeWindows.advance(answered);
        broken = ProbeWindows.advance(broken);
        stalled = ProbeWindows.advance(stalled);
        lossy = ProbeWindows.advance(lossy);
    }

    /** Whether the server has answered in any window of the history. */
    boolean hasAnswered() {
        return answered != 0;
    }

    ProbeReport.Link report(ServerId server, long nonce) {
        long transfer =
                transferNanos.stream()
                        .sorted(Comparator.reverseOrder())
                        .skip(ProbeWindows.PERSISTENT - 1)
                        .findFirst()
                        .orElse(0L);
        return new ProbeReport.Link(
                server,
                nonce,
                answered,
                broken,
                stalled,
                lossy,
                slow,
                Math.clamp(transfer / 1000, 0, Integer.MAX_VALUE));
    }
}
