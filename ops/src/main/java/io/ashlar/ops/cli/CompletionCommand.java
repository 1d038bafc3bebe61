package io.ashlar.ops.cli;

import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.LinesReport;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ashlar completion}: prints a shell completion script. */
@Command(
        name = "completion",
        description =
                "Prints a shell completion script. Load it with 'source <(ashlar "
                        + "completion bash)'.")
final class CompletionCommand implements Runnable {

    /** The supported shells. One script serves both, and detects the shell itself. */
    enum Shell {
        BASH,
        ZSH
    }

    private final Session session;

    @Spec private CommandSpec spec = CommandSpec.create();

    CompletionCommand(Session session) {
        this.session = session;
    }

    @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
    void shell(Shell ignored) {}

    @Override
    public void run() {
        String script = AutoComplete.bash("ashlar", spec.root().commandLine());
        session.print(new LinesReport(List.of(script)));
    }
}
