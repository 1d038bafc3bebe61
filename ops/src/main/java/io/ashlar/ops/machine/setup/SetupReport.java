package io.ashlar.ops.machine.setup;

import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The output of {@code ashlar init} and {@code ashlar join}.
 *
 * @param console the URL of a member's console and API
 * @param tokens the join tokens for the next machines
 * @param redundant whether the metadata group has three peers that answer; a host does not know
 */
public record SetupReport(
        String name,
        Optional<String> console,
        List<String> tokens,
        Optional<Boolean> redundant,
        List<Warning> problems)
        implements Report {

    @Override
    public String text() {
        List<String> lines = new ArrayList<>();
        lines.add(
                console.map(url ->
                                "machine '%s' is ready, with the console at %s"
                                        .formatted(name, url))
                        .orElse("host '%s' has joined".formatted(name)));
        problems.forEach(warning -> lines.add("warning: " + warning.message()));
        lines.add(nextStep());
        tokens.forEach(token -> lines.add("  ashlar join " + token + " --device DIR"));
        return String.join("\n", lines);
    }

    private String nextStep() {
        if (redundant.isEmpty()) {
            return "next: ashlar mount VOLUME DIR";
        }
        if (redundant.get()) {
            return "the metadata group is redundant\nnext: ashlar status, ashlar store add, ashlar volume create";
        }
        if (problems.stream()
                .anyMatch(warning -> warning.kind().equals(ProblemKind.PEER_DOWN.id()))) {
            return "the metadata group is not redundant\nnext: ashlar explain";
        }
        return "the cluster is not yet redundant: it needs three machines\nnext: "
                + (tokens.isEmpty()
                        ? "join another machine; 'ashlar machine token' prints a new token"
                        : "within an hour, run one of these commands on each further machine");
    }

    /** Leaves out the tokens. */
    @Override
    public String toString() {
        return "setup of " + name;
    }
}
