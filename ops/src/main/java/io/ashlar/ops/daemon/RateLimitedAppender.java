package io.ashlar.ops.daemon;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A Logback appender that rate-limits log lines with {@link RepeatedLines}, and forwards the rest
 * to another appender. A timer writes the counts of suppressed lines, and runs only while such
 * counts are pending. Thread-safe.
 */
final class RateLimitedAppender extends AppenderBase<ILoggingEvent> {

    private static final long FLUSH_SECONDS = 5;

    private final RepeatedLines lines;
    private boolean flushing;

    RateLimitedAppender(Appender<ILoggingEvent> target) {
        lines = new RepeatedLines(target::doAppend);
    }

    @Override
    protected synchronized void append(ILoggingEvent line) {
        if (!lines.log(line, System.nanoTime()) && !flushing) {
            flushing = true;
            flushLater();
        }
    }

    private void flushLater() {
        CompletableFuture.delayedExecutor(FLUSH_SECONDS, TimeUnit.SECONDS).execute(this::flush);
    }

    private synchronized void flush() {
        flushing = lines.flush(System.nanoTime());
        if (flushing) {
            flushLater();
        }
    }
}
