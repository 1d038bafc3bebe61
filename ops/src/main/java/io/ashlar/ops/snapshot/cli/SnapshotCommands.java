package io.ashlar.ops.snapshot.cli;

import static io.ashlar.common.error.StorageException.require;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.Period;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.SnapshotPages;
import io.ashlar.metadata.model.FoundSnapshot;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.Schedules;
import io.ashlar.ops.backup.Selection;
import io.ashlar.ops.backup.cli.ScheduleOptions;
import io.ashlar.ops.backup.cli.ScheduleTarget;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.cli.session.CopyProgress;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.SpaceQueries;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.machine.MarkReport;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.NbdUris;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.snapshot.LabelledSnapshots;
import io.ashlar.ops.snapshot.SizedSnapshotsReport;
import io.ashlar.ops.snapshot.SnapshotCreation;
import io.ashlar.ops.snapshot.SnapshotDeletion;
import io.ashlar.ops.snapshot.SnapshotDiff;
import io.ashlar.ops.snapshot.SnapshotsReport;
import io.ashlar.ops.snapshot.VolumeExports;
import io.ashlar.ops.volume.CopyWarnings;
import io.ashlar.ops.volume.DeletedSnapshots;
import io.ashlar.ops.volume.InitialCopies;
import io.ashlar.ops.volume.LabelsReport;
import io.ashlar.ops.volume.RevertReport;
import io.ashlar.ops.volume.RewriteRequest;
import io.ashlar.ops.volume.SnapshotRevert;
import io.ashlar.ops.volume.VolumeCreation;
import io.ashlar.ops.volume.VolumeReport;
import io.ashlar.ops.volume.cli.LabelArguments;
import io.ashlar.ops.volume.cli.SettingOptions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar snapshot}: the subcommands for snapshots, their schedules and clones. */
@Command(
        name = "snapshot",
        addMethodSubcommands = false,
        description =
                "Takes, schedules, lists, clones, compares and deletes snapshots, "
                        + "and reverts volumes to them.")
public record SnapshotCommands(Session session, Confirmation confirmation) {

    @LongRunning(
            until =
                    "the snapshots are durable. Before that, they may still get new writes, or fail",
            timeout = "30s")
    @Command(
            name = "create",
            description = {
                "Takes snapshots of volumes, which may be in use.",
                "Up to 100 volumes that are named together are captured at one "
                        + "instant, which pauses their writes for at most 0.5 s in each of up to three attempts. If any "
                        + "snapshot times out, none is kept."
            })
    void create(
            @Parameters(
                            arity = "1..*",
                            paramLabel = "VOLUME@NAME",
                            description = "NAME must be unique among the volume's snapshots.")
                    List<SnapshotName> names) {
        Wait wait = session.newWait();

        SnapshotCreation creation = new SnapshotCreation(session, wait.timeout());
        SnapshotsReport report = wait.enabled() ? creation.run(names) : creation.start(names);
        creation.failedFreezes(report).forEach(session.warnings());
        session.print(report);
    }

    @Command(name = "list", description = "Lists the snapshots of a volume, or all.")
    void list(
            @Parameters(arity = "0..1", paramLabel = "VOLUME") Optional<String> volume,
            @Option(
                            names = "--deleted",
                            description =
                                    "Lists instead the deleted snapshots that are kept for clones, with those clones.")
                    boolean deleted,
            @Option(
                            names = "--label",
                            paramLabel = "KEY=VALUE",
                            description =
                                    "Lists only snapshots with this label. Repeat it to require several.")
                    @Nullable List<String> label) {
        if (label != null) {
            require(!deleted, "--deleted cannot be combined with --label");
            session.print(labelled(volume, LabelArguments.pairs(label)));
            return;
        }
        session.print(deleted ? DeletedSnapshots.list(session, volume) : report(volume));
    }

    private Report report(Optional<String> volume) {
        if (volume.isPresent()) {
            VolumeView view = session.volumeOrRetained(volume.get());
            return sized(SnapshotsReport.of(view, Instant.now()), view.snapshots());
        }
        List<SnapshotRow> all =
                new SnapshotPages(query -> session.ask(query, Answer.Snapshots.class)).all();
        Map<VolumeId, String> names = session.volumePages().withRetained().all(false).names();
        return sized(SnapshotsReport.of(names, all, Instant.now()), all);
    }

    private Report labelled(Optional<String> volume, Map<String, String> labels) {
        LabelledSnapshots all = new LabelledSnapshots(session);
        Map<VolumeId, String> names = new HashMap<>();
        List<SnapshotRow> rows = new ArrayList<>();
        for (FoundSnapshot found : volume.map(all::ofVolume).orElseGet(() -> all.find("", 0))) {
            if (found.labels().entrySet().containsAll(labels.entrySet())) {
                names.put(found.row().volume(), found.volume());
                rows.add(found.row());
            }
        }
        return sized(SnapshotsReport.of(names, rows, Instant.now()), rows);
    }

    private Report sized(SnapshotsReport list, List<SnapshotRow> rows) {
        return SizedSnapshotsReport.of(
                list,
                SpaceQueries.volumes(
                        session, rows.stream().map(SnapshotRow::volume).distinct().toList()));
    }

    @Command(
            name = "label",
            description = "Sets or removes labels of a snapshot, and prints its labels.")
    void label(
            @Parameters(paramLabel = "VOLUME@NAME") SnapshotName name,
            @Parameters(
                            paramLabel = "KEY=VALUE",
                            arity = "0..*",
                            description = "A label to set, or KEY- to remove one.")
                    @Nullable List<String> words) {
        LabelArguments changes = LabelArguments.changes(words == null ? List.of() : words);
        session.print(
                new LabelsReport(
                        name.toString(),
                        new LabelledSnapshots(session)
                                .label(name, changes.set(), changes.remove())
                                .labels()));
    }

    @Command(
            name = "schedule",
            description = {
                "Schedules periodic snapshots. The first is taken now.",
                "Volumes that are named together are captured at one instant. "
                        + "Repeating the command for the same volumes and period changes only the"
                        + " options that are given.",
                "With --label, each volume that has the labels, now or later, gets such a schedule for itself."
            })
    void schedule(
            @Mixin ScheduleTarget target,
            @Mixin ScheduleOptions options,
            @Option(
                            names = "--keep",
                            required = true,
                            paramLabel = "N",
                            description =
                                    "The number of snapshots to keep per volume. Older ones are deleted.")
                    int keep) {
        Selection selection = target.selection();
        ScheduleSettings settings =
                options.change().ofSnapshots(schedules().current(selection), keep);
        session.print(schedules().set(selection, settings, session.warnings()));
    }

    private Schedules schedules() {
        return new Schedules(session, ScheduleSettings.Kind.SNAPSHOT);
    }

    @Command(
            name = "schedules",
            description =
                    "Lists snapshot schedules, with the reason for any failure, and the selectors.")
    void schedules(
            @Option(
                            names = "--label",
                            paramLabel = "KEY=VALUE",
                            description = ScheduleTarget.LIST_FILTER)
                    @Nullable List<String> labels) {
        session.print(
                schedules().report(LabelArguments.pairs(labels == null ? List.of() : labels)));
    }

    @Command(
            name = "unschedule",
            description =
                    "Removes the snapshot schedules of exactly these volumes or labels. Their "
                            + "snapshots are kept.")
    void unschedule(
            @Mixin ScheduleTarget target,
            @Option(
                            names = "--every",
                            paramLabel = "PERIOD",
                            description = "Removes only the schedule with this period.")
                    Optional<Period> every,
            @Option(
                            names = "--snapshots",
                            description = "Also deletes the snapshots that the schedules took.")
                    boolean snapshots,
            @Option(names = "--yes", description = "Does not ask for confirmation.") boolean yes) {
        Selection selection = target.selection().limitedTo(every.map(Period::toString));
        if (snapshots && !yes) {
            confirmation.require(
                    "Delete all scheduled snapshots of " + selection.text() + " permanently?",
                    "the schedules were not removed");
        }
        session.print(schedules().remove(selection, snapshots));
    }

    @Command(
            name = "clone",
            description = {
                "Creates a writable volume from a snapshot at once.",
                "The parent snapshot and its volume can be deleted at any time."
            })
    void clone(
            @Parameters(paramLabel = "VOLUME@NAME") SnapshotName of,
            @Parameters(
                            paramLabel = "NEW",
                            description = "The clone's name. No existing volume may have it.")
                    String name,
            @Option(
                            names = "--size",
                            paramLabel = "SIZE",
                            description =
                                    "The clone's size, at least that of the snapshot (default: the "
                                            + "snapshot's size).")
                    Optional<ByteSize> size,
            @Mixin SettingOptions settings) {
        VolumeRow parent = session.volumeOrRetained(of.volume()).volume();

        List<String> omissions = CopyWarnings.ofClone(session, parent, name);
        VolumeView clone =
                new VolumeCreation(session, settings.given(), Map.of())
                        .createClone(
                                of, name, size.map(ByteSize::bytes).orElse(0L), parent.policy());
        session.print(VolumeReport.of(clone, NbdUris.ask(session)));
        omissions.forEach(session.warnings());
        InitialCopies.warning(clone).ifPresent(session.warnings());
    }

    @Command(
            name = "diff",
            description = "Lists the blocks that changed between two snapshots. No data is read.")
    void diff(
            @Parameters(
                            index = "0",
                            paramLabel = "FROM",
                            description =
                                    "The older snapshot: VOLUME@NAME, or the output of 'ashlar snapshot"
                                            + " mark' if it has been deleted.")
                    String from,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "TO",
                            description =
                                    "The newer snapshot: VOLUME@NAME, or VOLUME for its newest snapshot"
                                            + " (default: the newest snapshot).")
                    Optional<String> to) {
        new SnapshotDiff(session).run(from, to, session::print);
    }

    @Command(
            name = "mark",
            description =
                    "Prints a mark: a token that 'snapshot diff' accepts in place of "
                            + "the snapshot, even after that is deleted.")
    void mark(@Parameters(paramLabel = "VOLUME@NAME") SnapshotName name) {
        SnapshotSource source = new VolumeExports(session).source(name.toString());
        session.print(new MarkReport(SnapshotMark.of(source.snapshot()).in(session.clusterId())));
    }

    @LongRunning(until = "the volume is reverted", local = true)
    @Command(
            name = "revert",
            description = {
                "Reverts a volume to one of its snapshots by rewriting the blocks "
                        + "that changed since.",
                "A new snapshot keeps the previous content."
            })
    void revert(
            @Parameters(paramLabel = "VOLUME@NAME") SnapshotName name,
            @Option(names = "--yes", description = "Does not ask for confirmation.") boolean yes,
            @Option(
                            names = "--force",
                            description =
                                    "Reverts the volume even while clients are attached. They are disconnected, and a mounted file"
                                            + " system will be corrupted.")
                    boolean force,
            @Option(
                            names = "--delete-previous",
                            description =
                                    "Deletes the snapshot of the previous content once the revert has succeeded.")
                    boolean deletePrevious) {
        if (!yes) {
            confirmation.require(
                    "Revert volume '" + name.volume() + "' to '" + name + "'?",
                    "volume '" + name.volume() + "' was not reverted");
        }
        SnapshotRevert revert =
                new SnapshotRevert(
                        session,
                        CopyProgress.onTerminal(session, session.err()),
                        session.warnings());
        RevertReport done =
                session.apiJobs()
                        .map(jobs -> jobs.revert(name))
                        .orElseGet(() -> revert.run(name, RewriteRequest.once(), force));
        session.print(
                deletePrevious
                        ? SnapshotRevert.deletePrevious(session, done, session.warnings())
                        : done);
    }

    @Command(
            name = "delete",
            description =
                    "Deletes a snapshot, and frees its space in the background once no"
                            + " clone needs it.")
    void delete(
            @Parameters(paramLabel = "VOLUME@NAME") SnapshotName name,
            @Option(names = "--yes", description = "Does not ask for confirmation.") boolean yes) {
        if (!yes) {
            confirmation.require(
                    "Delete snapshot '" + name + "' permanently?",
                    "snapshot '" + name + "' was not deleted");
        }
        new SnapshotDeletion(session).run(name);
        session.print(new DoneReport("deleted", name.toString()));
    }
}
