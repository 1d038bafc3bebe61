package io.ashlar.ops.cli.session;

import io.ashlar.ops.cluster.Progress;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Prints the progress of one data transfer, such as a backup or a restore. On a terminal it redraws
 * one line four times a second. Elsewhere, as in a log file, it prints a new line every 30 s and
 * one on completion. Not thread-safe.
 */
public final class CopyProgress implements Progress {

    private static final Duration REDRAW_INTERVAL = Duration.ofMillis(250);
    private static final Duration LINE_INTERVAL = Duration.ofSeconds(30);

    private final PrintWriter err;
    private final boolean terminal;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private long shownNanos;
    private boolean lineOpen;
    private boolean begun;
    private boolean complete;

    CopyProgress(PrintWriter err, boolean terminal, LongSupplier nanoTime) {
        this.err = err;
        this.terminal = terminal;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.shownNanos = startNanos;
    }

    /** Returns a display on standard error, which stays silent if the output format is JSON. */
    public static Progress of(Session session, PrintWriter err) {
        return new CopyProgress(
                session.format() == OutputFormat.TEXT ? err : new PrintWriter(Writer.nullWriter()),
                Terminal.isErrorTerminal(),
                System::nanoTime);
    }

    /** Like {@link #of}, for a command whose output in scripts must not gain a line. */
    public static Progress onTerminal(Session session, PrintWriter err) {
        return of(session, Terminal.isErrorTerminal() ? err : new PrintWriter(Writer.nullWriter()));
    }

    @Override
    public void show(double fraction, long bytes) {
        if (!begun) {
            begun = true;
            BackgroundCommand.workBegins();
        }
        showCheck(fraction, bytes);
    }

    @Override
    public void showCheck(double fraction, long bytes) {
        long now = nanoTime.getAsLong();
        Duration interval = terminal ? REDRAW_INTERVAL : LINE_INTERVAL;
        if (complete || (fraction < 1 && now - shownNanos <= interval.toNanos())) {
            return;
        }
        shownNanos = now;
        complete = fraction >= 1;
        String line = ProgressLine.of(fraction, bytes, Duration.ofNanos(now - startNanos));
        if (terminal) {
            err.print("\r" + line);
            lineOpen = true;
        } else {
            err.println(line);
        }
        err.flush();
    }

    @Override
    public void waits(String reason) {
        end();
        err.println(reason);
        err.flush();
    }

    @Override
    public void end() {
        if (lineOpen) {
            err.println();
            err.flush();
            lineOpen = false;
        }
    }
}
