package io.ashlar.ops.cli;

import java.io.PrintWriter;
import java.time.Duration;

/** Shows people how far a copy is, a few times a second, on one line. One thread. */
final class CopyProgress {

    private static final long REDRAW_NANOS = Duration.ofMillis(250).toNanos();

    private final boolean shown;
    private final PrintWriter out;
    private final long startNanos = System.nanoTime();
    private long last = startNanos;
    private boolean open;

    CopyProgress(Session session, PrintWriter out) {
        this.shown = session.format() == OutputFormat.TEXT;
        this.out = out;
    }

    /**
     * So much is done.
     *
     * @param fraction from 0 to 1
     * @param bytes in all
     */
    void show(double fraction, long bytes) {
        long now = System.nanoTime();
        if (shown && (fraction == 1 || now - last > REDRAW_NANOS)) {
            last = now;
            String line = ProgressLine.of(fraction, bytes, Duration.ofNanos(now - startNanos));
            out.print("\r" + line);
            out.flush();
            open = true;
        }
    }

    /** What is printed next gets a line of its own. */
    void end() {
        if (open) {
            out.println();
            open = false;
        }
    }
}
