package io.ashlar.ops.volume.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.Configure;
import io.ashlar.metadata.api.Command.ConfigureDeletion;
import io.ashlar.metadata.api.Command.SwitchBalancer;
import io.ashlar.metadata.api.Query.ShowStatus;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.ops.cli.session.OnOff;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.health.SettingsReport;
import io.ashlar.ops.health.StatusReport;
import io.ashlar.ops.machine.BalanceSummary;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.volume.ClusterEncryption;
import io.ashlar.ops.volume.RecoverableVolumes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar settings}: shows or changes the cluster-wide settings. */
@Command(
        name = "settings",
        description =
                "Changes cluster-wide settings. Without options, shows the "
                        + "cluster's status and settings.")
public final class SettingsCommand implements Runnable {

    private final Session session;

    @Option(
            names = "--copy-budget",
            paramLabel = "SIZE",
            description =
                    "The maximum bytes per second that all servers together copy to "
                            + "resync or move mirrors; 0 means no limit (default: 0 in a new "
                            + "cluster).")
    private Optional<ByteSize> copyBudget = Optional.empty();

    @Option(
            names = "--repair-after",
            paramLabel = "DURATION",
            description =
                    "How long a server or device may be unavailable before its mirrors "
                            + "are rebuilt elsewhere (default: 600 in a new cluster).")
    private Optional<Duration> repairAfter = Optional.empty();

    @Option(
            names = "--balancer",
            paramLabel = "on|off",
            description =
                    "Whether mirrors are moved automatically to even out devices, and to correct zones and classes (default: on in a new cluster).")
    private Optional<OnOff> balancer = Optional.empty();

    @Option(
            names = "--undelete-period",
            paramLabel = "PERIOD|off",
            description =
                    "How long a volume that is deleted from now on is kept for 'volume undelete', such as 12h or 7d; at most 365d (default: 1d in a new cluster).")
    private Optional<String> undeletePeriod = Optional.empty();

    @Option(
            names = "--delete-snapshots-for-space",
            paramLabel = "on|off",
            description =
                    "Whether deleted volumes may be purged early, and a replica's earlier points and scheduled snapshots deleted, to relieve a nearly full device (default: off in a new cluster).")
    private Optional<OnOff> deleteSnapshotsForSpace = Optional.empty();

    @Option(
            names = "--encryption",
            paramLabel = "on|off",
            description = "Whether every new volume is encrypted (default: off in a new cluster).")
    private Optional<OnOff> encryption = Optional.empty();

    public SettingsCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        Answer.Status now = session.ask(new ShowStatus(), Answer.Status.class);
        boolean deletion = undeletePeriod.isPresent() || deleteSnapshotsForSpace.isPresent();
        if (copyBudget.isEmpty()
                && repairAfter.isEmpty()
                && balancer.isEmpty()
                && encryption.isEmpty()
                && !deletion) {
            session.print(
                    SettingsReport.of(
                            StatusReport.of(now, List.of(), BalanceSummary.ask(session)),
                            new RecoverableVolumes(session).settings(),
                            ClusterEncryption.state(session).required()));
            return;
        }
        ClusterSettings next = changed(now.settings());
        // These three come first, because they are refused during an upgrade.
        encryption.ifPresent(this::encrypt);
        if (deletion) {
            session.submit(
                    new ConfigureDeletion(changed(new RecoverableVolumes(session).settings())),
                    Answer.Done.class);
        }
        balancer.ifPresent(
                value -> session.submit(new SwitchBalancer(value == OnOff.ON), Answer.Done.class));
        if (!next.equals(now.settings())) {
            session.submit(new Configure(next), Answer.Done.class);
        }
        session.print(new DoneReport("changed", "settings"));
    }

    private void encrypt(OnOff value) {
        new ClusterEncryption(session).require(value == OnOff.ON);
        if (value == OnOff.ON
                && ClusterEncryption.state(session).kit() != EncryptionRow.Kit.CONFIRMED) {
            session.remark(
                    "Without the master key, the data is lost. Save it now: ashlar encryption kit FILE");
        }
    }

    private ClusterSettings changed(ClusterSettings now) {
        return Arguments.checked(() ->
                new ClusterSettings(
                        copyBudget.map(ByteSize::bytes).orElse(now.copyBytesPerSecond()),
                        repairAfter.orElse(now.repairAfter())));
    }

    private DeletionSettings changed(DeletionSettings now) {
        return DeletionSettings.of(
                undeletePeriod.map(SettingsCommand::period).orElse(now.undeletePeriod()),
                deleteSnapshotsForSpace
                        .map(value -> value == OnOff.ON)
                        .orElse(now.deleteSnapshotsForSpace()));
    }

    private static Optional<Period> period(String text) {
        try {
            return text.equalsIgnoreCase("off") || text.equals("0")
                    ? Optional.empty()
                    : Optional.of(Period.parse(text));
        } catch (IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "--undelete-period takes a period or 'off': " + e.getMessage(),
                    e);
        }
    }
}
