package io.ashlar.ops.health.cli;

import io.ashlar.ops.cli.session.OutputFormat;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.health.TopReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ashlar top}: shows client I/O per volume. The figures come from server heartbeats, so it
 * queries only the metadata group.
 */
@Command(
        name = "top",
        description = "Shows the current client I/O of each volume, the busiest first.")
public final class TopCommand implements Runnable {

    private final Session session;

    @Option(
            names = "--once",
            description =
                    "Prints one sample and exits, as it always does if the output is "
                            + "not a terminal.")
    private boolean once;

    @Option(names = "--json", description = "The same as '-o json'.")
    void json(boolean yes) {
        session.format(yes ? OutputFormat.JSON : session.format());
    }

    public TopCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {

        session.print(!once, () -> TopReport.of(session.serverDetails().reports().values()));
    }
}
