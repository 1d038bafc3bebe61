package io.ashlar.ops.cli;

import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cli.session.Warnings;
import io.ashlar.ops.report.DoneReport;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar detach}: disconnects a block device that {@code ashlar attach} connected. */
@Command(
        name = "detach",
        description = "Detaches a block device from its volume. Needs root on Linux.")
final class DetachCommand implements Runnable {

    private final Session session;
    private final Warnings warnings;

    @Parameters(paramLabel = "/dev/nbdN")
    private NbdDevice device = new NbdDevice(0);

    @Option(
            names = "--force",
            description =
                    "Detaches the device even if it is mounted. Data that was not "
                            + "synced is LOST.")
    private boolean force;

    DetachCommand(Session session, PrintWriter err) {
        this.session = session;
        this.warnings = new Warnings(session, err);
    }

    @Override
    public void run() {
        Attachment.end(device, force, warnings);
        warnings.succeeded();
        session.print(new DoneReport("detached", device.toString()));
    }
}
