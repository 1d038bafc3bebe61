package io.ashlar.ops.kubernetes.cli;

import io.ashlar.ops.kubernetes.nfs.NfsServer;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar csi-share}: the NFS server of a ReadWriteMany file system. */
@Command(
        name = "csi-share",
        description =
                "Serves a ReadWriteMany file system with NFS-Ganesha, in a pod that the CSI controller creates.")
public final class CsiShareCommand implements Runnable {

    @Option(
            names = "--mount",
            required = true,
            paramLabel = "DIR",
            description =
                    "The volume's mount point. Its files are moved to .ashlar-share/export there.")
    private Path mount = Path.of("");

    @Option(
            names = "--share",
            required = true,
            paramLabel = "FILE",
            description = "The file in which the controller lists the clients.")
    private Path share = Path.of("");

    @Override
    public void run() {
        new NfsServer(mount, share).run();
    }
}
