package io.ashlar.ops.cli.session;

import io.ashlar.ops.apiclient.relay.ApiJobs;
import io.ashlar.ops.tool.IfEnded;
import java.io.PrintWriter;
import java.util.Optional;

/**
 * Shows the progress of an API job on a terminal. If the user interrupts the command, it says that
 * the job continues.
 */
public final class JobProgress implements ApiJobs.Observer {
    private final PrintWriter err;
    private final boolean shown;
    private Optional<IfEnded> notice = Optional.empty();

    public JobProgress(Session session, PrintWriter err) {
        this.err = err;
        this.shown = session.format() == OutputFormat.TEXT && Terminal.isErrorTerminal();
    }

    @Override
    public void running(String job, double progress) {
        if (notice.isEmpty()) {
            BackgroundCommand.workBegins();
            notice =
                    Optional.of(
                            new IfEnded(() ->
                                    err.println(
                                            "\nashlar: the job continues; 'ashlar job cancel "
                                                    + job
                                                    + "' stops it")));
        }
        if (shown) {
            err.printf("\rjob %s: %3.0f %%", job, progress * 100).flush();
        }
    }

    @Override
    public void ended() {
        if (shown && notice.isPresent()) {
            err.println();
        }
        notice.ifPresent(IfEnded::close);
        notice = Optional.empty();
    }
}
