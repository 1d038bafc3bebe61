package io.ashlar.ops.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.DeleteSnapshot;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query.ShowVolume;
import io.ashlar.metadata.api.SnapshotPages;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.action.Answers;
import io.ashlar.ops.action.SnapshotCreation;
import io.ashlar.ops.action.SnapshotDiff;
import io.ashlar.ops.action.SnapshotRevert;
import io.ashlar.ops.action.SnapshotSchedules;
import io.ashlar.ops.action.VolumeCreation;
import io.ashlar.ops.action.VolumeExports;
import io.ashlar.ops.backup.SnapshotSource;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cli.session.Warnings;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.MarkReport;
import io.ashlar.ops.report.SnapshotsReport;
import io.ashlar.ops.report.VolumeReport;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar snapshot ...}. */
@Command(
        name = "snapshot",
        description = "Takes, schedules, lists, compares and deletes snapshots of volumes.")
final class SnapshotCommands {

    private final Session session;
    private final Confirmation confirmation;
    private final Warnings warnings;

    SnapshotCommands(Session session, PrintWriter err, Confirmation confirmation) {
        this.warnings = new Warnings(session, err);
        this.session = session;
        this.confirmation = confirmation;
    }

    @Command(
            name = "create",
            description =
                    "Takes snapshots while their volumes are in use, and waits until they are"
                            + " on stable storage. Several volumes, 100 at most, are shown at one"
                            + " instant: their writes wait for that, 0.5 s at most. If one cannot be"
                            + " taken in time, none is kept.")
    void create(
            @Parameters(
                            arity = "1..*",
                            paramLabel = "VOLUME@NAME",
                            description = "The name is unique among the volume's snapshots.")
                    List<SnapshotName> names,
            @Option(
                            names = "--timeout",
                            defaultValue = "30",
                            paramLabel = "SECONDS",
                            description = "How long to wait for them (${DEFAULT-VALUE}).")
                    long timeout) {
        session.print(
                session.withClient(metadata ->
                        new SnapshotCreation(metadata, Duration.ofSeconds(timeout)).run(names)));
    }

    @Command(name = "list", description = "Lists the snapshots of a volume, or all.")
    void list(@Parameters(arity = "0..1", paramLabel = "VOLUME") Optional<String> volume) {
        session.print(session.withClient(metadata -> report(metadata, volume)));
    }

    private static SnapshotsReport report(MetadataClient metadata, Optional<String> volume) {
        if (volume.isPresent()) {
            Answer shown = metadata.ask(new ShowVolume(volume.get()));
            return SnapshotsReport.of(
                    Answers.expect(shown, Answer.Volume.class).view(), Instant.now());
        }
        List<SnapshotRow> all =
                new SnapshotPages(query ->
                        Answers.expect(metadata.ask(query), Answer.Snapshots.class))
                        .all();
        Map<VolumeId, String> names = Answers.volumePages(metadata).all(false).names();
        return SnapshotsReport.of(names, all, Instant.now());
    }

    @Command(
            name = "schedule",
            description =
                    "Has snapshots taken again and again, of several volumes at one instant;"
                            + " or changes the schedule that these volumes have with this period. The"
                            + " first are taken at once.")
    void schedule(
            @Parameters(arity = "1..*", split = ",", paramLabel = "VOLUME") List<String> volumes,
            @Option(
                            names = "--every",
                            required = true,
                            paramLabel = "PERIOD",
                            description = "For example 15min, 1h, 1d or 1w.")
                    Period every,
            @Option(
                            names = "--keep",
                            required = true,
                            paramLabel = "N",
                            description = "So many of each volume; older ones are deleted.")
                    int keep,
            @Option(
                            names = "--at",
                            defaultValue = "00:00",
                            paramLabel = "HH:MM",
                            description =
                                    "The time of day, in UTC, from which periods are counted"
                                            + " (${DEFAULT-VALUE}).")
                    LocalTime at) {
        session.print(new SnapshotSchedules(session).set(volumes, every, keep, at));
    }

    @Command(name = "schedules", description = "Lists schedules, and why one has failed.")
    void schedules() {
        session.print(new SnapshotSchedules(session).list());
    }

    @Command(
            name = "unschedule",
            description = "Ends the schedules of these volumes. Their snapshots stay.")
    void unschedule(
            @Parameters(arity = "1..*", split = ",", paramLabel = "VOLUME") List<String> volumes,
            @Option(
                            names = "--every",
                            paramLabel = "PERIOD",
                            description = "Only the schedule with this period.")
                    Optional<Period> every,
            @Option(
                            names = "--snapshots",
                            description = "Deletes the snapshots that they made, too.")
                    boolean snapshots,
            @Option(names = "--yes", description = "Without asking.") boolean yes) {
        String all = String.join(",", volumes);
        if (snapshots
                && !yes
                && !confirmation.confirm(
                        "Delete all scheduled snapshots of " + all + " for ever?")) {
            throw new StorageException(
                    ErrorCode.INVALID, "the schedules stay: the answer was not yes");
        }
        new SnapshotSchedules(session).remove(volumes, every, snapshots);
        session.print(new DoneReport("unscheduled", all));
    }

    @Command(
            name = "clone",
            description = {
                "Makes a volume that begins as what a snapshot shows: at once, and writable.",
                "The snapshot and its volume may be deleted at any time."
            })
    void clone(
            @Parameters(paramLabel = "VOLUME@NAME") SnapshotName of,
            @Parameters(paramLabel = "NEW", description = "Unique among living volumes.")
                    String name,
            @Option(
                            names = "--size",
                            paramLabel = "SIZE",
                            description = "More than the snapshot's, if it is to have more.")
                    Optional<ByteSize> size,
            @Option(
                            names = "--mirrors",
                            paramLabel = "N",
                            description = "Copies, each on another server; as its origin has.")
                    Optional<Integer> mirrors) {
        VolumePolicy policy = session.volume(of.volume()).volume().policy();
        VolumeView clone =
                new VolumeCreation(session)
                        .createClone(
                                of,
                                name,
                                size.map(ByteSize::bytes).orElse(0L),
                                PolicyOptions.mirrors(mirrors.orElse(policy.mirrors()), policy));
        session.print(VolumeReport.of(clone));
    }

    @Command(
            name = "diff",
            description = "Lists the blocks that changed between two snapshots. No data is read.")
    void diff(
            @Parameters(
                            index = "0",
                            paramLabel = "FROM",
                            description =
                                    "VOLUME@NAME; or what 'ashlar snapshot mark' said of it, if it"
                                            + " is deleted.")
                    String from,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "TO",
                            description =
                                    "VOLUME@NAME; or VOLUME for its newest snapshot, which is also"
                                            + " the default.")
                    Optional<String> to) {
        session.print(new SnapshotDiff(session).run(from, to));
    }

    @Command(
            name = "mark",
            description =
                    "Prints what is to be kept of a snapshot to be told later what changed"
                            + " since, also when it is deleted.")
    void mark(@Parameters(paramLabel = "VOLUME@NAME") SnapshotName name) {
        SnapshotSource source = new VolumeExports(session).source(name.toString());
        session.print(new MarkReport(SnapshotMark.of(source.snapshot()).in(session.clusterId())));
    }

    @Command(
            name = "revert",
            description = {
                "Makes a volume what a snapshot of it shows: what changed since is written back.",
                "Asks before on a terminal. A snapshot keeps what the volume was until then."
            })
    void revert(
            @Parameters(paramLabel = "VOLUME@NAME") SnapshotName name,
            @Option(names = "--yes", description = "Without asking.") boolean yes,
            @Option(
                            names = "--force",
                            description =
                                    "Also while a server serves the volume: a client that has it"
                                            + " mounted is confused.")
                    boolean force) {
        if (!yes
                && !confirmation.confirm(
                        "Revert volume '" + name.volume() + "' to '" + name + "'?")) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "volume '" + name.volume() + "' stays as it is: the answer was not yes");
        }
        session.print(new SnapshotRevert(session, warnings).run(name, force));
        warnings.succeeded();
    }

    @Command(
            name = "delete",
            description =
                    "Deletes a snapshot; asks before on a terminal. Its space comes back soon.")
    void delete(
            @Parameters(paramLabel = "VOLUME@NAME") SnapshotName name,
            @Option(names = "--yes", description = "Without asking.") boolean yes) {
        if (!yes && !confirmation.confirm("Delete snapshot '" + name + "' for ever?")) {
            throw new StorageException(
                    ErrorCode.INVALID, "snapshot '" + name + "' stays: the answer was not yes");
        }
        session.submit(new DeleteSnapshot(name.volume(), name.snapshot()), Answer.Done.class);
        session.print(new DoneReport("deleted", name.toString()));
    }
}
