package io.ashlar.ops.machine.cli;

import io.ashlar.common.config.MachineList;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.machine.setup.Installation;
import io.ashlar.ops.machine.setup.MachinePlan;
import io.ashlar.ops.machine.setup.MachineSetup;
import io.ashlar.ops.machine.setup.Startup;
import io.ashlar.ops.machine.setup.ThisMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar init}: sets up the first machine of a cluster. */
@Command(
        name = "init",
        description = {
            "Creates a secure cluster on this machine, and prints the commands that join others.",
            "It can be repeated after an interruption."
        })
public final class InitCommand implements Runnable {

    private final Session session;

    @Mixin private final SetupOptions options = new SetupOptions();

    @Option(
            names = "--certificate-lifetime",
            paramLabel = "DURATION",
            description =
                    "How long the machines' certificates last. They renew themselves (default: 90d).")
    private Duration lifetime = MachineList.DEFAULT_LIFETIME;

    public InitCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        Installation machine = options.installation();
        MachinePlan plan =
                options.plan(
                        machine, MachinePlan.Kind.FIRST, Optional.empty(), ThisMachine::address);
        try {
            new MachineSetup(machine, plan).init(lifetime);
            session.print(new Startup(machine, plan, session::remark).run(Wait.unlimited()));
        } catch (IOException e) {
            throw SetupOptions.failure(e);
        }
    }
}
