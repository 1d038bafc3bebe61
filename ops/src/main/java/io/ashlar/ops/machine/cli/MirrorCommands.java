package io.ashlar.ops.machine.cli;

import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.machine.MirrorMoves;
import io.ashlar.ops.machine.MoveReport;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar mirror}: operations on single mirrors of a volume. */
@Command(name = "mirror", description = "Moves the mirrors of a volume.")
public record MirrorCommands(Session session) {

    @LongRunning(until = "the mirrors have moved", waits = false)
    @Command(
            name = "move",
            description = {
                "Moves a volume's mirrors to another server or device, while the volume is in use.",
                "DEVICE is a directory or id, as shown by 'server list'."
            })
    void move(
            @Parameters(paramLabel = "VOLUME") String volume,
            @Option(
                            names = "--from",
                            required = true,
                            paramLabel = "SERVER[:DEVICE]",
                            description = "Where the mirrors are.")
                    String from,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "SERVER[:DEVICE]",
                            description =
                                    "The target. Without a device, the server's emptiest suitable ones are used.")
                    String to,
            @Option(
                            names = "--extent",
                            paramLabel = "INDEX",
                            description =
                                    "Moves only the mirror of this extent (default: all extents).")
                    Optional<Integer> extent) {
        Wait wait = session.newWait();

        MirrorMoves moves = new MirrorMoves(session);
        MirrorMoves.Started started = moves.move(volume, from, to, extent);
        if (wait.enabled()) {
            moves.awaitMoved(volume, started, wait);
        }
        int mirrors = started.sources().size();
        session.print(new MoveReport(volume, from, to, mirrors, wait.enabled()));
    }
}
