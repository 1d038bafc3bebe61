package io.ashlar.ops.host.cli;

import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.host.relay.HostRelay;
import io.ashlar.ops.host.relay.KeptDevices;
import io.ashlar.ops.report.DoneReport;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar detach}: disconnects a block device that {@code ashlar attach} connected. */
@Command(
        name = "detach",
        description = "Detaches a block device from its volume. Needs root on Linux.")
public final class DetachCommand implements Runnable {

    private final Session session;

    @Parameters(paramLabel = "/dev/nbdN")
    private NbdDevice device = new NbdDevice(0);

    @Option(
            names = "--force",
            description =
                    "Detaches the device even if it is mounted. Data that was not "
                            + "synced is LOST.")
    private boolean force;

    public DetachCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        Attachment.end(device, force);
        if (!KeptDevices.awaitRelease(Path.of(HostRelay.STATE), device)) {
            session.warnings()
                    .accept(
                            "this machine still owns the volume, until its relay reaches the cluster");
        }
        session.print(new DoneReport("detached", device.toString()));
    }
}
