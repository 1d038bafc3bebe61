package io.ashlar.ops.cli.session;

import io.ashlar.ops.action.Progress;
import java.io.PrintWriter;
import java.time.Duration;

/** Shows people how far a copy is, a few times a second, on one line. One thread. */
public final class CopyProgress implements Progress {

    private static final long REDRAW_NANOS = Duration.ofMillis(250).toNanos();

    private final boolean shown;
    private final PrintWriter out;
    private final long startNanos = System.nanoTime();
    private long last = startNanos;
    private boolean open;

    private CopyProgress(Session session, PrintWriter out) {
        this.shown = session.format() == OutputFormat.TEXT;
        this.out = out;
    }

    public static Progress of(Session session, PrintWriter out) {
        return new CopyProgress(session, out);
    }

    /**
     * So much is done.
     *
     * @param fraction from 0 to 1
     * @param bytes in all
     */
    @Override
    public void show(double fraction, long bytes) {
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
    @Override
    public void end() {
        if (open) {
            out.println();
            open = false;
        }
    }
}
