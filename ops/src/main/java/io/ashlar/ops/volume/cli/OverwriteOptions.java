package io.ashlar.ops.volume.cli;

import io.ashlar.ops.volume.OverwritePolicy;
import picocli.CommandLine.Option;

/** The options that turn off the safeguards of a command that overwrites a volume. */
public final class OverwriteOptions {
    @Option(
            names = "--force",
            description =
                    "Overwrites the volume even while clients are attached. They are disconnected, and a mounted file system will be corrupted.")
    private boolean force;

    @Option(
            names = "--no-snapshot",
            description = "Keeps no snapshot of the volume's old content, which saves space.")
    private boolean noSnapshot;

    public OverwritePolicy policy() {
        return new OverwritePolicy(force, !noSnapshot);
    }
}
