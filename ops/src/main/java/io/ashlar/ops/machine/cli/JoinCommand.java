package io.ashlar.ops.machine.cli;

import io.ashlar.common.config.Machine;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.authority.Enrolment;
import io.ashlar.ops.authority.JoinToken;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.machine.setup.Installation;
import io.ashlar.ops.machine.setup.MachinePlan;
import io.ashlar.ops.machine.setup.MachineSetup;
import io.ashlar.ops.machine.setup.Startup;
import io.ashlar.ops.machine.setup.ThisMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar join}: sets up a further member of a cluster, or a host. */
@LongRunning(until = "the mirrors of a replaced machine are rebuilt")
@Command(
        name = "join",
        description = {
            "Adds this machine to a cluster, as a member or as a host that only uses volumes.",
            "It can be repeated after an interruption."
        })
public final class JoinCommand implements Runnable {

    private final Session session;

    @Parameters(
            arity = "0..1",
            paramLabel = "TOKEN",
            description = "A token from 'ashlar init' or 'ashlar machine token'.")
    private Optional<String> text = Optional.empty();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Reads the token from this file, or with - from standard input.")
    private Optional<Path> file = Optional.empty();

    @Mixin private final SetupOptions options = new SetupOptions();

    @Option(
            names = "--replace",
            paramLabel = "NAME",
            description =
                    "Takes the name and place of this dead machine. A --device may be one of its disks.")
    private Optional<String> replaced = Optional.empty();

    @Option(
            names = "--accept-loss",
            description = "Replaces the machine even if it has the last current copy of a volume.")
    private boolean acceptsLoss;

    public JoinCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        if (acceptsLoss && replaced.isEmpty()) {
            throw new StorageException(ErrorCode.INVALID, "--accept-loss needs --replace NAME");
        }
        if (text.isPresent() && file.isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID, "give TOKEN or --token-file, but not both");
        }
        Optional<JoinToken> token = text.map(JoinToken::parse).or(() -> file.map(JoinToken::read));
        Installation machine = options.installation();
        MachinePlan plan =
                options.plan(
                        machine,
                        kind(machine, token),
                        replaced,
                        () -> ThisMachine.text(Enrolment.check(token.orElseThrow())));
        try {
            new MachineSetup(machine, plan).join(token, acceptsLoss);
            session.print(new Startup(machine, plan, session::remark).run(session.newWait()));
        } catch (IOException e) {
            throw SetupOptions.failure(e);
        }
    }

    private MachinePlan.Kind kind(Installation machine, Optional<JoinToken> token) {
        boolean host =
                token.map(given -> given.role() == Machine.Role.HOST)
                        .or(() -> machine.recorded("role").map("host"::equals))
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.INVALID,
                                        "give TOKEN or --token-file; 'ashlar machine token' on a member prints a token"));
        if (host) {
            return MachinePlan.Kind.HOST;
        }
        return replaced.isPresent() ? MachinePlan.Kind.REPLACEMENT : MachinePlan.Kind.MEMBER;
    }
}
