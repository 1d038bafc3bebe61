package io.ashlar.ops.daemon;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Rate-limits similar log lines. The first few similar lines in a minute are written, and the rest
 * are suppressed. At the end of that minute, one summary line gives the number of suppressed lines
 * and repeats the last one. Debug lines are never suppressed. Not thread-safe; the caller passes in
 * the time, as nanoseconds of any monotonic clock.
 *
 * <p>Two lines are similar if they differ only in words that contain digits, such as ids, addresses
 * and counts. Ashlar's own INFO lines are an exception: they record what happened to each volume,
 * so they are similar only if they are equal.
 */
final class RepeatedLines {

    static final Duration WINDOW = Duration.ofMinutes(1);
    static final int MAX_LINES = 20;
    static final int MAX_STACK_TRACES = 2;

    /** The maximum number of tracked kinds of lines. Beyond it, the oldest window ends early. */
    static final int MAX_KINDS = 1000;

    private static final int COMPARED_CHARS = 300;
    private static final Pattern WORD_WITH_DIGIT =
            Pattern.compile("(?<![\\w-])[A-Za-z_-]*+\\d[\\w-]*+");

    private record Kind(String logger, Level level, String text, String failure) {}

    private static final class Window {
        final long start;
        long passed;
        long suppressed;
        String last = "";

        Window(long start) {
            this.start = start;
        }
    }

    /** The current one-minute window of each kind of line, the oldest first. */
    private final SequencedMap<Kind, Window> windows = new LinkedHashMap<>();

    private final Consumer<ILoggingEvent> out;

    RepeatedLines(Consumer<ILoggingEvent> out) {
        this.out = out;
    }

    /** Writes a line or counts it; returns whether it was written. */
    boolean log(ILoggingEvent line, long now) {
        if (!line.getLevel().isGreaterOrEqual(Level.INFO)) {
            out.accept(line);
            return true;
        }
        expire(now);
        Kind kind = kindOf(line);
        if (windows.size() == MAX_KINDS && !windows.containsKey(kind)) {
            endOldest();
        }
        Window window = windows.computeIfAbsent(kind, _ -> new Window(now));
        if (window.passed < (kind.failure().isEmpty() ? MAX_LINES : MAX_STACK_TRACES)) {
            window.passed++;
            out.accept(line);
            return true;
        }
        window.suppressed++;
        window.last = shortened(line.getFormattedMessage());
        return false;
    }

    /** Ends the windows that are over; returns whether counts remain to be written. */
    boolean flush(long now) {
        expire(now);
        return windows.values().stream().anyMatch(window -> window.suppressed > 0);
    }

    private void expire(long now) {
        while (!windows.isEmpty()
                && now - windows.firstEntry().getValue().start >= WINDOW.toNanos()) {
            endOldest();
        }
    }

    private void endOldest() {
        var oldest = windows.pollFirstEntry();
        Window window = oldest.getValue();
        if (window.suppressed > 0) {
            LoggingEvent count = new LoggingEvent();
            count.setLoggerName(oldest.getKey().logger());
            count.setLevel(oldest.getKey().level());
            count.setTimeStamp(System.currentTimeMillis());
            count.setMDCPropertyMap(Map.of());
            count.setMessage(
                    "suppressed " + window.suppressed + " similar lines, the last: " + window.last);
            out.accept(count);
        }
    }

    private static Kind kindOf(ILoggingEvent line) {
        String failure = failureOf(line);
        boolean exact =
                failure.isEmpty()
                        && line.getLevel().equals(Level.INFO)
                        && line.getLoggerName().startsWith("io.ashlar.");
        // For lines with a stack trace, ignore the arguments, because one bug may log the same
        // failure for every volume.
        String text = shortened(failure.isEmpty() ? line.getFormattedMessage() : line.getMessage());
        return new Kind(
                line.getLoggerName(),
                line.getLevel(),
                exact ? text : WORD_WITH_DIGIT.matcher(text).replaceAll("#"),
                failure);
    }

    /** The class of the exception and where it was thrown; empty without one. */
    private static String failureOf(ILoggingEvent line) {
        IThrowableProxy thrown = line.getThrowableProxy();
        if (thrown == null) {
            return "";
        }
        var frames = thrown.getStackTraceElementProxyArray();
        return thrown.getClassName() + (frames.length == 0 ? "" : " " + frames[0]);
    }

    private static String shortened(String message) {
        String text = String.valueOf(message);
        return text.substring(0, Math.min(text.length(), COMPARED_CHARS));
    }
}
