package io.ashlar.ops.volume.cli;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.volume.ClusterEncryption;
import io.ashlar.ops.volume.EncryptionReport;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar encryption}: the cluster's own master keys, and their recovery kit. */
@Command(
        name = "encryption",
        addMethodSubcommands = false,
        description = "Manages the cluster's master keys and their recovery kit.")
public record EncryptionCommands(Session session) {

    @Command(name = "show", description = "Lists the master keys and the unencrypted volumes.")
    void show() {
        session.print(EncryptionReport.of(session));
    }

    @Command(name = "kit", description = "Writes the master keys to a new file, the recovery kit.")
    void kit(@Parameters(paramLabel = "FILE") Path file) {
        new ClusterEncryption(session).writeKit(file);
        session.remark(
                "Copy it to a place outside the cluster, and then run: ashlar encryption confirm FILE");
        session.print(new DoneReport("wrote", file.toString()));
    }

    @Command(
            name = "confirm",
            description = "Checks a recovery kit, and records that it was copied elsewhere.")
    void confirm(@Parameters(paramLabel = "FILE") Path file) {
        new ClusterEncryption(session).confirmKit(MasterKeys.open(file));
        session.print(new DoneReport("confirmed", file.toString()));
    }

    @Command(
            name = "import",
            description = "Stores the keys of a recovery kit or master key file in the cluster.")
    void importKeys(@Parameters(paramLabel = "FILE") Path file) {
        new ClusterEncryption(session).importKeys(MasterKeys.open(file));
        session.print(new DoneReport("imported", file.toString()));
    }
}
