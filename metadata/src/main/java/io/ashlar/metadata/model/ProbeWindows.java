package io.ashlar.metadata.model;

import java.time.Duration;

/**
 * The windows of time in which servers record their probes. A history is a bit mask with one bit
 * for each window. Bit 0 is the current window.
 */
public final class ProbeWindows {

    public static final Duration LENGTH = Duration.ofSeconds(5);

    /** The number of windows in a history. */
    public static final int KEPT = 16;

    /** A fault is persistent if it shows in this many of {@link #SPAN} consecutive windows. */
    public static final int PERSISTENT = 4;

    private static final int SPAN = 8;

    private ProbeWindows() {}

    /** Returns a history after a new window has begun. */
    public static int advance(int history) {
        return (history << 1) & ((1 << KEPT) - 1);
    }

    /**
     * Whether a fault was persistent at any time in the history. The result thus stays true for a
     * minute after the fault has ended.
     */
    public static boolean isPersistent(int history) {
        for (int age = 0; age <= KEPT - SPAN; age++) {
            if (countRecent(history >>> age) >= PERSISTENT) {
                return true;
            }
        }
        return false;
    }

    /** Counts the windows of the latest span. */
    public static int countRecent(int history) {
        return Integer.bitCount(history & ((1 << SPAN) - 1));
    }

    /** Whether the history has the current window or the one before it. */
    public static boolean isCurrent(int history) {
        return (history & 0b11) != 0;
    }

    /** Adds the adjacent windows, because those of two servers do not begin at the same time. */
    public static int widen(int history) {
        return history | advance(history) | history >>> 1;
    }
}
