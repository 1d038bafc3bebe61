package io.ashlar.ops.cli;

import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.LinesReport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ashlar completion}: prints a shell completion script. */
@Command(
        name = "completion",
        description = {
            "Prints a shell completion script. Load it with 'source <(ashlar completion bash)'.",
            "It also completes the names of volumes, snapshots and servers, if the cluster answers within 2 s."
        })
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
        CommandLine ashlar = spec.root().commandLine();
        StringJoiner script = new StringJoiner("\n").add(AutoComplete.bash("ashlar", ashlar));
        script.add("_ashlar_kind() {\n  case $1 in");
        addKinds(ashlar.getCommandSpec(), script);
        script.add("    *) kind='' ;;\n  esac\n}").add(namesScript());
        session.print(new LinesReport(List.of(script.toString())));
    }

    /** Adds the cases that tell {@code names.sh} what a word is. "##" is the second parameter. */
    private static void addKinds(CommandSpec command, StringJoiner script) {
        String start = "    '" + command.qualifiedName();
        script.add(start + "') kind=command ;;");
        for (ArgSpec argument : command.args()) {
            String end =
                    ") kind=" + NameKind.of(argument).map(NameKind::name).orElse("value") + " ;;";
            if (argument instanceof PositionalParamSpec parameter) {
                String position = "#".repeat(parameter.index().min() + 1);
                script.add(start + " " + position + (parameter.isMultiValue() ? "'*" : "'") + end);
            } else if (argument instanceof OptionSpec option && option.arity().max() > 0) {
                List.of(option.names()).forEach(name -> script.add(start + " " + name + "'" + end));
            }
        }
        command.subcommands().values().forEach(each -> addKinds(each.getCommandSpec(), script));
    }

    private static String namesScript() {
        try (InputStream in = CompletionCommand.class.getResourceAsStream("names.sh")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
