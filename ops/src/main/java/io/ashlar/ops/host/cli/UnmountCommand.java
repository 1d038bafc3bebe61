package io.ashlar.ops.host.cli;

import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.DoneReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar unmount}: undoes {@code ashlar mount}. */
@Command(
        name = "unmount",
        description = "Unmounts and detaches a volume, also for later boots. Its data stays.")
public final class UnmountCommand implements Runnable {

    private final Session session;

    @Parameters(
            paramLabel = "VOLUME",
            description = "The volume's name, or the path of its directory.")
    private String target = "";

    public UnmountCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        session.print(new DoneReport("unmounted", MountCommand.MOUNTS.remove(target)));
    }
}
