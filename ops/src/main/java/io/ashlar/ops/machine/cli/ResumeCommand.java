package io.ashlar.ops.machine.cli;

import io.ashlar.common.id.ServerId;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.health.cli.DoctorCommand;
import io.ashlar.ops.machine.ResumeReport;
import io.ashlar.ops.machine.SiteResume;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar resume}: resumes a site after a power cut from which a server has not returned. */
@Command(
        name = "resume",
        description = {
            "Resumes the volumes that wait for a server which has not returned after a power cut.",
            "They keep all flushed writes. The exit code is 1 if a volume stays unavailable."
        })
public final class ResumeCommand implements Callable<Integer> {

    private final Session session;
    private final Confirmation confirmation;

    @Option(
            names = "--without",
            split = ",",
            paramLabel = "SERVER",
            description =
                    "Gives up only these servers, and fails if one is alive. By default, all missing servers and failed devices are given up.")
    private List<String> without = List.of();

    @Option(
            names = "--accept-loss",
            description =
                    "Does not ask. Without it and without a terminal, the volumes are only listed.")
    private boolean accept;

    @Option(
            names = "--operator",
            defaultValue = "${sys:user.name}",
            paramLabel = "WHO",
            description =
                    "The person responsible, who is recorded with the volumes (default: ${DEFAULT-VALUE}).")
    private String operator = "";

    public ResumeCommand(Session session, Confirmation confirmation) {
        this.session = session;
        this.confirmation = confirmation;
    }

    @Override
    public Integer call() {
        Set<ServerId> servers =
                without.stream()
                        .map(name -> Arguments.checked(() -> new ServerId(name)))
                        .collect(Collectors.toSet());

        SiteResume resume = new SiteResume(session, servers, DoctorCommand::listens);
        ResumeReport preview = resume.preview();
        ResumeReport report =
                !preview.volumes().isEmpty() && (accept || confirmed(preview))
                        ? resume.run(operator)
                        : preview;
        session.print(report);
        boolean declined = !report.done() && !report.volumes().isEmpty();
        if (declined) {
            session.err()
                    .println(
                            "Nothing was changed. Add --accept-loss to proceed without a question.");
        }
        return declined || report.more() || !report.others().isEmpty() ? 1 : 0;
    }

    private boolean confirmed(ResumeReport preview) {
        return confirmation.prompt().isPresent()
                && confirmation.confirm(
                        preview.text()
                                + "\n\nAre the missing servers powered off, and shall the volumes continue without them?");
    }
}
