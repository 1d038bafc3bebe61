package io.ashlar.ops.machine.cli;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.machine.BalanceReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar balance}: shows the balancer's state, and on request its plan. */
@Command(
        name = "balance",
        description =
                "Shows the fill of all devices, the state of the balancer, and the moves in progress.")
public final class BalanceCommand implements Runnable {

    private final Session session;

    @Option(
            names = "--dry-run",
            description =
                    "Also lists the moves that the balancer would make next, even if it is off or paused.")
    private boolean dryRun;

    public BalanceCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        BalanceReport report =
                BalanceReport.of(
                        session.ask(new Query.ShowBalance(dryRun), Answer.Balance.class),
                        session.serverDetails(),
                        dryRun);
        session.print(report);
    }
}
