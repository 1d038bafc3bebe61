package io.ashlar.ops.volume.cli;

import static io.ashlar.common.error.StorageException.invalid;
import static io.ashlar.common.error.StorageException.require;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.DeleteVolume;
import io.ashlar.metadata.api.Command.RenameVolume;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeState;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.LiveImport;
import io.ashlar.ops.backup.SourceStartReport;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.OnOff;
import io.ashlar.ops.cli.session.OutputFormat;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cli.session.Terminal;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.kubernetes.Driver;
import io.ashlar.ops.machine.MirrorMoves;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.JsonPages;
import io.ashlar.ops.report.NbdUris;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.snapshot.LabelledSnapshots;
import io.ashlar.ops.snapshot.StableRead;
import io.ashlar.ops.volume.ClientReconnect;
import io.ashlar.ops.volume.ClusterEncryption;
import io.ashlar.ops.volume.CopyWarnings;
import io.ashlar.ops.volume.DeletedSnapshots;
import io.ashlar.ops.volume.EtagReport;
import io.ashlar.ops.volume.FlattenReport;
import io.ashlar.ops.volume.InitialCopies;
import io.ashlar.ops.volume.KeyRewrap;
import io.ashlar.ops.volume.LabelsReport;
import io.ashlar.ops.volume.OverrideReport;
import io.ashlar.ops.volume.PurgeReport;
import io.ashlar.ops.volume.RecoverableVolumes;
import io.ashlar.ops.volume.RekeyReport;
import io.ashlar.ops.volume.RenameReport;
import io.ashlar.ops.volume.VolumeClone;
import io.ashlar.ops.volume.VolumeCreation;
import io.ashlar.ops.volume.VolumeDeletion;
import io.ashlar.ops.volume.VolumeFlatten;
import io.ashlar.ops.volume.VolumeGrowth;
import io.ashlar.ops.volume.VolumeHandover;
import io.ashlar.ops.volume.VolumeLabels;
import io.ashlar.ops.volume.VolumeLookup;
import io.ashlar.ops.volume.VolumeOverride;
import io.ashlar.ops.volume.VolumePublication;
import io.ashlar.ops.volume.VolumeReport;
import io.ashlar.ops.volume.VolumeRewrite;
import io.ashlar.ops.volume.VolumeSettingsChange;
import io.ashlar.ops.volume.VolumesReport;
import io.ashlar.ops.volume.image.ImageTransfer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume}: the subcommands for volumes. */
@Command(
        name = "volume",
        addMethodSubcommands = false,
        description = "Creates, lists, changes and deletes volumes.")
public record VolumeCommands(Session session) {

    @Command(name = "create", description = "Creates an empty volume.")
    void create(
            @Parameters(paramLabel = "NAME", description = "The new volume's name.") String name,
            @Option(
                            names = "--size",
                            required = true,
                            paramLabel = "SIZE",
                            description =
                                    "The volume's size, for example 2GiB. It must be a multiple of the block size.")
                    ByteSize size,
            @Mixin SettingOptions settings,
            @Option(
                            names = "--extent-size",
                            defaultValue = "0",
                            paramLabel = "SIZE",
                            description =
                                    "The size of the units in which the volume is placed on servers (default: 16GiB).")
                    ByteSize extentSize,
            @Option(
                            names = "--block-size",
                            defaultValue = "512",
                            paramLabel = "BYTES",
                            description =
                                    "The logical block size that NVMe hosts see, 512 or 4096. It cannot be changed later (default: ${DEFAULT-VALUE}).")
                    int blockBytes,
            @Option(
                            names = "--master-key",
                            paramLabel = "FILE",
                            description =
                                    "Encrypts the volume. The first master key in the file wraps the "
                                            + "volume's key.")
                    Optional<Path> masterKey) {
        VolumePolicy base = VolumeSettings.DEFAULT_POLICY.withKey(VolumeCreation.newKey(masterKey));
        VolumeView created =
                new VolumeCreation(session, settings.given(), Map.of())
                        .create(name, size.bytes(), extentSize.bytes(), base, blockBytes);
        printNew(created, List.of());
    }

    private void print(VolumeView view) {
        session.print(VolumeReport.of(view, NbdUris.ask(session)));
    }

    private void printNew(VolumeView view, List<String> omissions) {
        print(view);
        omissions.forEach(session.warnings());
        InitialCopies.warning(view).ifPresent(session.warnings());
    }

    @Command(
            name = "clone",
            description =
                    "Creates a volume from the current content of another, which may be in use. It inherits the parent's policy.")
    void clone(
            @Parameters(paramLabel = "NAME") String source,
            @Parameters(paramLabel = "NEW") String name,
            @Option(
                            names = "--size",
                            defaultValue = "0",
                            paramLabel = "SIZE",
                            description = "The clone's size, if it is to be larger.")
                    ByteSize size,
            @Mixin SettingOptions settings) {
        VolumeRow parent = session.volume(source).volume();
        VolumePolicy wanted = settings.given().applyTo(parent.policy());
        List<String> omissions = CopyWarnings.ofClone(session, parent, name);
        VolumeView clone =
                new VolumeClone(session, source, name)
                        .run(
                                UUID.randomUUID(),
                                snapshot ->
                                        new VolumeCreation(session, settings.given(), Map.of())
                                                .createClone(snapshot, name, size.bytes(), wanted));
        printNew(clone, omissions);
    }

    @Command(
            name = "list",
            description = "Lists volumes by name, with the health of their mirrors.")
    void list(
            @Option(names = "--watch", description = "Refreshes the list every second.")
                    boolean watch,
            @Option(
                            names = "--prefix",
                            defaultValue = "",
                            paramLabel = "TEXT",
                            description = "Lists only volumes whose names start with this text.")
                    String prefix,
            @Option(
                            names = "--state",
                            paramLabel = "STATE",
                            description =
                                    "Lists only volumes in this state: ${COMPLETION-CANDIDATES}.")
                    Optional<VolumeState> state,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            description =
                                    "Lists at most N volumes. Pass the JSON field 'next' to --after for more.")
                    Optional<Integer> limit,
            @Option(
                            names = "--after",
                            defaultValue = "",
                            paramLabel = "NAME",
                            description = "Lists only volumes whose names sort after this one.")
                    String after,
            @Option(
                            names = "--label",
                            paramLabel = "KEY=VALUE",
                            description =
                                    "Lists only volumes with this label. Repeat it to require several.")
                    @Nullable List<String> label,
            @Option(
                            names = "--id",
                            paramLabel = "N",
                            description = "Lists only the volume with this id.")
                    Optional<Long> id,
            @Option(
                            names = "--deleted",
                            description =
                                    "Lists instead the deleted volumes that still take space, because they can be undeleted, or their snapshots were kept or have clones.")
                    boolean deleted) {
        Map<String, String> labels = LabelArguments.pairs(label == null ? List.of() : label);
        if (id.isPresent() && (id.get() < 1 || deleted || !labels.isEmpty())) {
            throw invalid(
                    "--id must be positive, and cannot be combined with --deleted or --label");
        }
        if (deleted) {
            require(labels.isEmpty(), "--deleted cannot be combined with --label");
            if (!prefix.isEmpty() || state.isPresent() || limit.isPresent() || !after.isEmpty()) {
                throw invalid(
                        "--deleted cannot be combined with --prefix, --state, --limit or --after");
            }
            session.print(watch, () -> DeletedSnapshots.volumes(session));
            return;
        }
        require(limit.isEmpty() || limit.get() >= 1, "--limit must be at least 1");
        VolumeSelection wanted = new VolumeSelection(prefix, state, after, limit.orElse(0));
        VolumePages pages =
                id.isPresent()
                        ? new VolumePages(_ ->
                                new VolumeLookup(session).withId(new VolumeId(id.get()), wanted))
                        : new VolumeLabels(session).having(labels);
        if (session.format() == OutputFormat.JSON) {
            streamJson(pages, wanted);
        } else if (watch) {
            session.print(watch, () -> VolumesReport.ask(session, pages.all(true, wanted)));
        } else {
            stream(pages, wanted);
        }
    }

    private boolean streamJson(VolumePages pages, VolumeSelection wanted) {
        JsonPages json = new JsonPages("volumes");
        String next =
                pages.each(
                        true,
                        wanted,
                        page ->
                                session.showPart(
                                        json.page(VolumesReport.ask(session, page).volumes())));
        return session.show(json.end(Optional.of(next).filter(name -> !name.isEmpty())));
    }

    /** Prints each page of volumes as it arrives. */
    private String stream(VolumePages pages, VolumeSelection wanted) {
        VolumesReport.Listing listing = new VolumesReport.Listing();
        return pages.each(
                true,
                wanted,
                page -> {
                    String lines = listing.text(VolumesReport.ask(session, page));
                    return lines.isEmpty() || session.show(lines);
                });
    }

    @Command(
            name = "show",
            description =
                    "Shows a volume's extents and mirrors, which mirrors are in sync, its clients and its last backup.")
    void show(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--deleted",
                            description = "Also finds a deleted volume that still takes space.")
                    boolean deleted) {

        session.print(
                VolumeDetailsReport.ask(session, new VolumeLookup(session).named(name, deleted)));
    }

    @Command(
            name = "etag",
            description =
                    "Prints a volume's ETag for --if-match. It changes with the volume's id, name, size, policy and labels.")
    void etag(@Parameters(paramLabel = "NAME") String name) {
        session.print(new EtagReport(name, VolumeVersion.of(session.volume(name).volume()).tag()));
    }

    @Command(
            name = "grow",
            description =
                    "Grows a volume without disrupting its clients. NVMe hosts see the new size at once, and NBD clients when they reconnect.")
    void grow(
            @Mixin IfMatchOption condition,
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--size",
                            required = true,
                            paramLabel = "SIZE",
                            description =
                                    "The new total size. It must be a multiple of the block size.")
                    ByteSize size,
            @Option(names = "--reconnect", description = "Runs 'volume reconnect' afterwards.")
                    boolean reconnect) {
        print(new VolumeGrowth(condition.on(session, name), name).run(size.bytes(), reconnect));
    }

    @LongRunning(until = "the mirrors follow the settings and are in sync", waits = false)
    @Command(
            name = "set",
            description = {
                "Changes the given settings of a volume without disrupting its clients. If one is refused, none is changed.",
                "Mirrors are added, moved or removed in the background."
            })
    void set(
            @Mixin IfMatchOption condition,
            @Parameters(paramLabel = "NAME") String name,
            @Mixin SettingOptions settings) {
        VolumeView changed =
                new VolumeSettingsChange(condition.on(session, name), name).run(settings.given());
        Wait wait = session.newWait();
        print(
                wait.enabled()
                        ? new MirrorMoves(session).awaitPolicy(changed.volume().name(), wait)
                        : changed);
    }

    @Command(
            name = "rename",
            description = {
                "Renames a volume without disrupting its clients.",
                "If it was ever attached, NBD clients still reach it under its old name. Access rules and existing backups are not renamed."
            })
    void rename(
            @Mixin IfMatchOption condition,
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "NEW") String newName,
            @Option(
                            names = "--force",
                            description =
                                    "Confirms that no client will use the volume's old names again, and frees them for other volumes. NEW may equal NAME. Refused while NBD clients are attached.")
                    boolean force) {

        // Read first, so that a failure of this query is not taken for a failed rename.
        VolumeRow before = new VolumeLookup(session).named(name, false).volume();
        Answer.Jobs backups =
                session.ask(new Query.ListJobs(List.of(before.id())), Answer.Jobs.class);
        VolumeView renamed =
                condition
                        .on(session, name)
                        .submit(new RenameVolume(name, newName, force), Answer.Volume.class)
                        .view();
        session.print(RenameReport.of(before, backups, renamed.volume()));
    }

    @Command(
            name = "label",
            description = "Sets or removes labels of a volume, and prints its labels.")
    void label(
            @Mixin IfMatchOption condition,
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "KEY=VALUE",
                            arity = "1..*",
                            description = "A label to set, or KEY- to remove one.")
                    List<String> words) {
        LabelArguments changes = LabelArguments.changes(words);
        VolumeView view =
                new VolumeLabels(condition.on(session, name))
                        .run(name, changes.set(), changes.remove());
        session.print(new LabelsReport(name, view.volume().labels()));
    }

    @LongRunning(until = "the clone is independent")
    @Command(
            name = "flatten",
            description = {
                "Makes a clone independent by copying the blocks that it shares "
                        + "with its parent snapshot.",
                "Clients are not disrupted. The copy continues if this command is " + "interrupted."
            })
    void flatten(@Parameters(paramLabel = "NAME") String name) {
        Wait wait = session.newWait();

        VolumeFlatten flatten = new VolumeFlatten(session, name);
        VolumeView view =
                wait.enabled()
                        ? flatten.run(Optional.of(wait.timeout()), session.progress())
                        : flatten.start();
        session.print(FlattenReport.of(view));
    }

    @Command(
            name = "rekey",
            description = {
                "Rewraps volume keys with the first master key in a file.",
                "The file must also contain the master key that wraps them now. "
                        + "Clients are not affected, and no data is rewritten."
            })
    void rekey(
            @Parameters(paramLabel = "NAME", arity = "0..1") Optional<String> name,
            @Option(names = "--all", description = "Rewraps the keys of all encrypted volumes.")
                    boolean all,
            @Option(
                            names = "--master-key",
                            required = true,
                            paramLabel = "FILE",
                            description =
                                    "The master key file, with the same keys as on the servers.")
                    Path masterKey) {
        require(all != name.isPresent(), "name one volume, or add --all");
        MasterKeys keys = MasterKeys.open(masterKey);

        KeyRewrap rewrapping = new KeyRewrap(session, keys);
        EncryptionRow own = ClusterEncryption.state(session);
        List<String> done =
                name.map(rewrapping::one)
                        .orElseGet(() -> rewrapping.all(master -> own.find(master).isEmpty()));
        session.print(new RekeyReport(keys.current().name(), done));
    }

    @Command(
            name = "reconnect",
            description = {
                "Closes all NBD connections to a volume after their in-flight "
                        + "requests complete.",
                "Clients that reconnect, such as qemu with reconnect-delay, then "
                        + "see the volume's current size."
            })
    void reconnect(@Parameters(paramLabel = "NAME") String name) {
        session.print(new ClientReconnect(session, name).run());
    }

    @Command(
            name = "publish",
            description = {
                "Grants an NVMe host or an NBD client access to a volume, and prints how to attach it.",
                "Afterwards only the clients to which it is published may use the volume. A snapshot can be published to NVMe hosts, and is read-only."
            })
    void publish(
            @Parameters(paramLabel = "NAME[@SNAPSHOT]") String name,
            @Option(
                            names = "--host",
                            paramLabel = "NQN",
                            description = "The NVMe host, by the NQN in its /etc/nvme/hostnqn.")
                    Optional<String> host,
            @Option(
                            names = "--node",
                            paramLabel = "NODE",
                            description = "An NBD client instead, by a name of your choice.")
                    Optional<String> node,
            @Option(names = "--read-only", description = "Refuses this client's writes.")
                    boolean readOnly,
            @Option(
                            names = "--shared",
                            description = "Allows further publications that are also shared.")
                    boolean shared,
            @Option(
                            names = "--only",
                            description =
                                    "Ends all other publications in the same step, which fences their clients.")
                    boolean only,
            @Option(
                            names = "--require-auth",
                            paramLabel = "on|off",
                            description =
                                    "Makes every server refuse the NVMe host unless it authenticates. It also changes an existing publication (default: unchanged; off for a new one).")
                    Optional<OnOff> requireAuth,
            @Option(names = "--json", description = "The same as '-o json'.") boolean json) {
        session.format(json ? OutputFormat.JSON : session.format());
        require(host.isPresent() != node.isPresent(), "add either --host NQN or --node NODE");
        require(node.isEmpty() || requireAuth.isEmpty(), "--require-auth needs --host NQN");
        VolumePublication publication = new VolumePublication(session, name).only(only);
        Report report =
                host.isPresent()
                        ? publication.publishToHost(
                                host.get(), readOnly, shared, requireAuth.map(OnOff.ON::equals))
                        : publication.publishToNode(node.orElseThrow(), readOnly, shared);
        session.print(report);
    }

    @Command(
            name = "unpublish",
            description = {
                "Revokes the access of NVMe hosts, NBD clients or Kubernetes nodes to a volume or snapshot.",
                "Clients that still use it get I/O errors. After the last publication has ended, any NBD client may attach the volume."
            })
    void unpublish(
            @Parameters(paramLabel = "NAME[@SNAPSHOT]") String name,
            @Option(
                            names = {"--node", "--host"},
                            paramLabel = "NODE",
                            description =
                                    "Revokes only the access of this node, or of the NVMe host with this NQN (default: all).")
                    Optional<String> node) {
        session.print(new VolumePublication(session, name).revoke(node, Driver::nodeId));
    }

    @LongRunning(until = "the image is written", local = true)
    @Command(
            name = "import",
            description = {
                "Writes a disk image to a volume, starting at offset 0.",
                "If the volume has data, the image is read first, and a snapshot keeps the old content.",
                "With --live, creates a volume from an NBD export, which a runner copies while the volume is in use."
            })
    void importImage(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "FILE",
                            description =
                                    "The image, or with --live an address such as nbd://HOST/EXPORT.")
                    String source,
            @Mixin LiveImportOptions live,
            @Option(
                            names = "--format",
                            paramLabel = "FORMAT",
                            description = {
                                "The image's format: raw, qcow2, vmdk or any other that qemu-img reads.",
                                "An image of no recognised format is treated as raw (default: "
                                        + "detected)."
                            })
                    Optional<String> format,
            @Mixin OverwriteOptions options) {
        Optional<LiveImport.Target> target = live.target(name, format);
        if (target.isPresent()) {
            long startNanos = System.nanoTime();
            new LiveImport(session, session.warnings())
                    .run(UUID.randomUUID(), source, target.get());
            session.print(SourceStartReport.since(startNanos, name, source));
            return;
        }
        session.print(
                transfer(session.volume(name))
                        .importFrom(
                                Path.of(source),
                                format,
                                new VolumeRewrite(
                                        session, session.volume(name).volume(), session.warnings()),
                                options.policy()));
    }

    @LongRunning(until = "the image is written", local = true)
    @Command(
            name = "export",
            description =
                    "Writes one instant of a volume, or a snapshot, to a disk image. Clients may go on writing.")
    void exportImage(
            @Parameters(paramLabel = "NAME[@SNAPSHOT]") String name,
            @Parameters(paramLabel = "FILE") Path file,
            @Option(
                            names = "--format",
                            defaultValue = "raw",
                            paramLabel = "FORMAT",
                            description =
                                    "The image's format: raw, qcow2 or any other that qemu-img writes "
                                            + "(default: ${DEFAULT-VALUE}).")
                    String format) {
        VolumeView view =
                session.volumeOrRetained(
                        SnapshotName.of(name).map(SnapshotName::volume).orElse(name));
        String missing =
                new StableRead(session, "export", session.warnings())
                        .run(
                                name,
                                snapshot -> {
                                    String lacked =
                                            new LabelledSnapshots(session)
                                                    .missingData(view.volume(), snapshot);
                                    session.print(transfer(view).exportTo(snapshot, file, format));
                                    return MissingData.adding(
                                            "", MissingData.ranges(lacked, snapshot.sizeBytes()));
                                });
        if (!missing.isEmpty()) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "the image is written, but '%s' may have zeros in place of lost data, within the byte ranges (offset+length) %s"
                            .formatted(name, missing));
        }
    }

    private ImageTransfer transfer(VolumeView view) {
        return new ImageTransfer(view, session, session::progress);
    }

    @Command(
            name = "handover",
            description =
                    "Moves a volume's coordinator to another server without disrupting "
                            + "its clients.")
    void handover(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--to",
                            paramLabel = "SERVER",
                            description =
                                    "The new coordinator (default: a server with a mirror of "
                                            + "the volume).")
                    Optional<String> to) {
        session.print(new VolumeHandover(session, name).run(to.map(ServerId::new)));
    }

    @Command(
            name = "override",
            description = {
                "Promotes a stale mirror after all in-sync mirrors of its extent "
                        + "are permanently lost.",
                "Without --accept-loss, it only reports what would be lost."
            })
    int override(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--mirror",
                            required = true,
                            paramLabel = "ID",
                            description = "The mirror to promote. 'volume show' lists the ids.")
                    long mirror,
            @Option(
                            names = "--reason",
                            required = true,
                            paramLabel = "TEXT",
                            description = "The reason, which is recorded with the volume.")
                    String reason,
            @Option(
                            names = "--operator",
                            defaultValue = "${sys:user.name}",
                            paramLabel = "WHO",
                            description =
                                    "The person responsible, who is recorded with the volume (default: "
                                            + "${DEFAULT-VALUE}).")
                    String operator,
            @Option(
                            names = "--accept-loss",
                            description =
                                    "Promotes the mirror, and accepts the loss of the writes that it lacks.")
                    boolean accept,
            @Option(
                            names = "--accept-zeros",
                            description =
                                    "With --accept-loss: also promotes a mirror that is missing, was never copied completely, or is from before a flatten. The blocks that it lacks read as zeros.")
                    boolean acceptZeros) {

        VolumeOverride override = new VolumeOverride(session, name, new MirrorId(mirror));
        override.replica().ifPresent(session.warnings());
        if (!accept) {
            override.defect().ifPresent(session.warnings());
        }
        OverrideReport report =
                accept ? override.accept(operator, reason, acceptZeros) : override.explain();
        session.print(report);
        return report.done() ? 0 : 1;
    }

    @Command(
            name = "delete",
            description =
                    "Deletes a volume. It keeps its space, and can be undeleted, until the undelete period ends.")
    void delete(
            @Mixin IfMatchOption condition,
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--force",
                            description = "Deletes the volume even while clients are attached.")
                    boolean force,
            @Option(
                            names = "--snapshots",
                            description =
                                    "Also deletes the volume's snapshots. Without it, a volume that has"
                                            + " snapshots is not deleted.")
                    boolean snapshots,
            @Option(
                            names = "--keep-snapshots",
                            description =
                                    "Keeps the volume's snapshots, which can still be read and cloned. Its name stays reserved until the last of them is deleted.")
                    boolean keepSnapshots,
            @Option(
                            names = "--purge",
                            description =
                                    "Frees its space at once, without keeping it for the undelete period.")
                    boolean purge,
            @Option(names = "--yes", description = "Does not ask for confirmation.") boolean yes) {
        if (!yes) {
            Terminal.confirm(
                    session,
                    "Delete volume '"
                            + name
                            + (keepSnapshots ? "', except its snapshots?" : "' and all its data?"));
        }
        DeleteVolume command =
                new DeleteVolume(name, force, snapshots, keepSnapshots, Optional.empty(), purge);

        MetadataClient conditional = condition.on(session, name);
        // The API runs the whole action, which may have to open a backup store.
        if (session.api().isPresent()) {
            conditional.submit(command, Answer.Done.class);
        } else {
            new VolumeDeletion(conditional, session::tls).run(command, session.warnings());
        }
        session.print(new DoneReport("deleted", name));
        if (!purge && session.format() == OutputFormat.TEXT) {
            sayWhatIsKept(name);
        }
    }

    private void sayWhatIsKept(String name) {
        try {
            new RecoverableVolumes(session)
                    .list(name + "~").stream()
                            .max(Comparator.comparingLong(RecoverableVolume::deletedMillis))
                            .ifPresent(kept ->
                                    session.err()
                                            .printf(
                                                    "%1$s can be undeleted until %2$s; 'ashlar volume purge %1$s' frees its space now%n",
                                                    kept.reference(),
                                                    Times.utc(kept.expiresMillis())));
        } catch (StorageException e) {
            session.err()
                    .println(
                            "see 'ashlar volume list --deleted' for what is kept: "
                                    + e.getMessage());
        }
        session.err().flush();
    }

    @Command(
            name = "undelete",
            description =
                    "Brings a deleted volume back within the undelete period, without its publications.")
    void undelete(
            @Parameters(
                            paramLabel = "NAME",
                            description =
                                    "The name that it had, or NAME~ID if several deleted volumes had it.")
                    String name,
            @Option(names = "--as", paramLabel = "NEW", description = "Gives it another name.")
                    Optional<String> newName) {
        RecoverableVolumes deleted = new RecoverableVolumes(session);
        RecoverableVolume found = deleted.get(name);
        VolumeRow volume = deleted.undelete(found, newName.orElse(found.row().name())).volume();
        RewriteRow.describe(volume)
                .ifPresent(what ->
                        session.warnings()
                                .accept(
                                        "the %s was interrupted: finish or undo it, see 'ashlar rewrite list'"
                                                .formatted(what)));
        session.print(new DoneReport("undeleted", volume.name()));
    }

    @Command(
            name = "purge",
            description =
                    "Frees the space of a deleted volume now. It can then no longer be undeleted.")
    void purge(
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..1",
                            description =
                                    "The name that it had, or NAME~ID if several deleted volumes had it.")
                    Optional<String> name,
            @Option(names = "--all", description = "Purges all deleted volumes.") boolean all,
            @Option(names = "--yes", description = "Does not ask for confirmation.") boolean yes) {
        require(all != name.isPresent(), "name one deleted volume, or add --all");
        RecoverableVolumes deleted = new RecoverableVolumes(session);
        List<RecoverableVolume> found =
                name.map(one -> List.of(deleted.get(one))).orElseGet(() -> deleted.list(""));
        if (!yes && !found.isEmpty()) {
            Terminal.confirm(
                    session,
                    "Permanently remove the data of %s?"
                            .formatted(
                                    found.size() == 1
                                            ? found.getFirst().reference()
                                            : found.size() + " deleted volumes"));
        }
        found.forEach(deleted::purge);
        session.print(new PurgeReport(found.stream().map(RecoverableVolume::reference).toList()));
    }

    @Command(
            name = "protect",
            description =
                    "Turns on delete protection: every deletion of the volume is refused, even with --force.")
    void protect(@Parameters(paramLabel = "NAME") String name) {
        setProtection(name, true);
        session.print(new DoneReport("protected", name));
    }

    @Command(name = "unprotect", description = "Turns off a volume's delete protection.")
    void unprotect(@Parameters(paramLabel = "NAME") String name) {
        setProtection(name, false);
        session.print(new DoneReport("unprotected", name));
    }

    private void setProtection(String name, boolean enabled) {
        new VolumeSettingsChange(session, name)
                .run(VolumeSettings.NONE.with(VolumeSetting.DELETE_PROTECTION, enabled));
    }
}
