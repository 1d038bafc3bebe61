package io.ashlar.ops.machine.cli;

import io.ashlar.metadata.api.Query;
import io.ashlar.ops.cli.session.OutputFormat;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.SpaceReport;
import io.ashlar.ops.machine.CapacityReport;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar df}: shows what uses the space. */
@Command(
        name = "df",
        description =
                "Shows the space by device class and by prefix, and the volumes that use the most.")
public final class DfCommand implements Runnable {

    private final Session session;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Counts only the volumes whose names start with this text.")
    private String prefix = "";

    @Option(
            names = {"--device-class", "--class"},
            paramLabel = "CLASS",
            description = "Counts only the mirrors on the devices of this class.")
    private String deviceClass = "";

    @Option(
            names = "--limit",
            defaultValue = "20",
            paramLabel = "N",
            description =
                    "The number of volumes to list, at most "
                            + Query.ShowUsage.MAX_VOLUMES
                            + " (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(
            names = "--after",
            paramLabel = "CURSOR",
            description =
                    "Continues the list of volumes at the cursor that the previous page printed.")
    private String after = "";

    @Option(
            names = "--mirrors",
            paramLabel = "N",
            description = "Shows only the totals, in bytes of data for volumes with N mirrors.")
    private Optional<Integer> mirrors = Optional.empty();

    @Option(names = "--json", description = "The same as '-o json'.")
    private boolean json;

    public DfCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        session.format(json ? OutputFormat.JSON : session.format());
        session.print(
                mirrors.isPresent()
                        ? CapacityReport.ask(session, prefix, mirrors.get(), deviceClass)
                        : SpaceReport.ask(
                                session, new Query.ShowUsage(prefix, deviceClass, after, limit)));
    }
}
