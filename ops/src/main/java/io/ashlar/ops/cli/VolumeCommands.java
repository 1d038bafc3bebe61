package io.ashlar.ops.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.DeleteVolume;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query.ListServers;
import io.ashlar.metadata.api.Query.ReadVolume;
import io.ashlar.metadata.api.Query.ShowVolume;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeState;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.action.Answers;
import io.ashlar.ops.action.ClientReconnect;
import io.ashlar.ops.action.KeyRewrap;
import io.ashlar.ops.action.MetadataRequests;
import io.ashlar.ops.action.OverwriteGuard;
import io.ashlar.ops.action.VolumeCreation;
import io.ashlar.ops.action.VolumeDeletion;
import io.ashlar.ops.action.VolumeGrowth;
import io.ashlar.ops.action.VolumeHandover;
import io.ashlar.ops.action.VolumeOverride;
import io.ashlar.ops.action.VolumePolicyChange;
import io.ashlar.ops.action.VolumePublication;
import io.ashlar.ops.cli.image.ImageTransfer;
import io.ashlar.ops.cli.session.CopyProgress;
import io.ashlar.ops.cli.session.OutputFormat;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cli.session.Terminal;
import io.ashlar.ops.cli.session.Warnings;
import io.ashlar.ops.csi.Driver;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.JsonPages;
import io.ashlar.ops.report.OverrideReport;
import io.ashlar.ops.report.RekeyReport;
import io.ashlar.ops.report.VolumeReport;
import io.ashlar.ops.report.VolumesReport;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume ...}. */
@Command(name = "volume", description = "Makes, lists, shows and deletes volumes.")
final class VolumeCommands {

    private static final VolumePolicy DEFAULT_POLICY = new VolumePolicy(3, 1);

    private final Session session;
    private final PrintWriter progress;

    VolumeCommands(Session session, PrintWriter progress) {
        this.session = session;
        this.progress = progress;
    }

    @Command(name = "create", description = "Makes a volume of zeros.")
    void create(
            @Parameters(paramLabel = "NAME", description = "Unique among living volumes.")
                    String name,
            @Option(
                            names = "--size",
                            required = true,
                            paramLabel = "SIZE",
                            description = "For example 2GiB; a multiple of 512 bytes.")
                    ByteSize size,
            @Mixin PolicyOptions policy,
            @Option(
                            names = "--extent-size",
                            defaultValue = "0",
                            paramLabel = "SIZE",
                            description = "The unit of placement; 16GiB unless given.")
                    ByteSize extentSize,
            @Option(
                            names = "--master-key",
                            paramLabel = "FILE",
                            description =
                                    "Encrypts the volume. The first master key of the file wraps"
                                            + " its key.")
                    Optional<Path> masterKey) {
        Optional<WrappedKey> key = VolumeCreation.newKey(masterKey);
        VolumePolicy wanted = policy.of(DEFAULT_POLICY).withKey(key);
        VolumeView created =
                new VolumeCreation(session).create(name, size.bytes(), extentSize.bytes(), wanted);
        if (!created.volume().policy().equals(wanted)) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "volume '%s' is made, but without limits: the metadata group runs a version that knows none; upgrade it, then use 'volume set'"
                            .formatted(name));
        }
        session.print(VolumeReport.of(created));
    }

    @Command(
            name = "list",
            description =
                    "Lists volumes in the order of their names, and how many of their mirrors"
                            + " are well.")
    void list(
            @Option(names = "--watch", description = "Shows it anew every second.") boolean watch,
            @Option(
                            names = "--prefix",
                            defaultValue = "",
                            paramLabel = "TEXT",
                            description = "Only volumes whose names begin so.")
                    String prefix,
            @Option(
                            names = "--state",
                            paramLabel = "STATE",
                            description = "Only volumes that are so: ${COMPLETION-CANDIDATES}.")
                    Optional<VolumeState> state,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            description =
                                    "So many volumes at most. If there are more, 'next' in"
                                            + " JSON is the name to go on after.")
                    Optional<Integer> limit,
            @Option(
                            names = "--after",
                            defaultValue = "",
                            paramLabel = "NAME",
                            description = "Only volumes that come after this name.")
                    String after) {
        if (limit.isPresent() && limit.get() < 1) {
            throw new StorageException(ErrorCode.INVALID, "--limit is at least 1");
        }
        VolumeSelection wanted = new VolumeSelection(prefix, state, after, limit.orElse(0));
        if (session.format() == OutputFormat.JSON) {
            session.withClient(metadata -> streamJson(metadata, wanted));
        } else if (watch) {
            session.print(watch, () -> session.withClient(metadata -> all(metadata, wanted)));
        } else {
            session.withClient(metadata -> stream(metadata, wanted));
        }
    }

    private static VolumesReport all(MetadataClient metadata, VolumeSelection wanted) {
        return VolumesReport.of(Answers.volumePages(metadata).all(true, wanted));
    }

    private boolean streamJson(MetadataClient metadata, VolumeSelection wanted) {
        JsonPages json = new JsonPages("volumes");
        String next =
                Answers.volumePages(metadata)
                        .each(
                                true,
                                wanted,
                                page ->
                                        session.showPart(
                                                json.page(VolumesReport.of(page).volumes())));
        return session.show(json.end(Optional.of(next).filter(name -> !name.isEmpty())));
    }

    /** Prints what is there while the rest is asked for. */
    private String stream(MetadataClient metadata, VolumeSelection wanted) {
        VolumesReport.Listing listing = new VolumesReport.Listing();
        return Answers.volumePages(metadata)
                .each(
                        true,
                        wanted,
                        page -> {
                            String lines = listing.text(VolumesReport.of(page));
                            return lines.isEmpty() || session.show(lines);
                        });
    }

    @Command(name = "show", description = "Shows a volume's tables and which mirrors are in sync.")
    void show(@Parameters(paramLabel = "NAME") String name) {
        session.print(
                session.withClient(metadata -> {
                    VolumeView view = Answers.volume(metadata.ask(new ShowVolume(name)));
                    VolumeReport report = VolumeReport.of(view).withBackups(metadata);
                    return view.volume()
                            .origin()
                            .map(origin -> report.ofClone(name(metadata, origin)))
                            .orElse(report);
                }));
    }

    private static String name(MetadataClient metadata, Origin origin) {
        VolumeView view = Answers.volume(metadata.ask(new ReadVolume(origin.volume())));
        return view.volume().name()
                + "@"
                + view.snapshots().stream()
                        .filter(snapshot -> snapshot.id().equals(origin.snapshot()))
                        .map(SnapshotRow::name)
                        .findFirst()
                        .orElseGet(origin.snapshot()::toString);
    }

    @Command(
            name = "grow",
            description =
                    "Gives a volume more bytes, without an error at its clients. They see the"
                            + " new size when they connect again.")
    void grow(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--size",
                            required = true,
                            paramLabel = "SIZE",
                            description = "In all; a multiple of 512 bytes.")
                    ByteSize size,
            @Option(names = "--reconnect", description = "Then do as 'volume reconnect' does.")
                    boolean reconnect) {
        session.print(
                session.withClient(
                        metadata -> new VolumeGrowth(metadata, name).run(size.bytes(), reconnect)));
    }

    @Command(
            name = "set",
            description =
                    "Changes how many mirrors a volume has, or what its clients may ask for,"
                            + " without an error at them. Mirrors come and go after that.")
    void set(@Parameters(paramLabel = "NAME") String name, @Mixin PolicyOptions policy) {
        session.print(
                session.withClient(
                        metadata -> new VolumePolicyChange(metadata, name).run(policy::of)));
    }

    @Command(
            name = "rekey",
            description =
                    "Wraps the keys of encrypted volumes by the first master key of a file,"
                            + " which also has the one that wraps them now. Clients notice nothing, and"
                            + " no data is copied.")
    void rekey(
            @Parameters(paramLabel = "NAME", arity = "0..1") Optional<String> name,
            @Option(names = "--all", description = "Those of all encrypted volumes.") boolean all,
            @Option(
                            names = "--master-key",
                            required = true,
                            paramLabel = "FILE",
                            description = "As servers have it.")
                    Path masterKey) {
        if (all == name.isPresent()) {
            throw new StorageException(ErrorCode.INVALID, "name one volume, or add --all");
        }
        MasterKeys keys = MasterKeys.open(masterKey);
        List<String> done =
                session.withClient(metadata -> {
                    KeyRewrap rewrapping = new KeyRewrap(metadata, keys);
                    return name.map(rewrapping::one).orElseGet(rewrapping::all);
                });
        session.print(new RekeyReport(keys.current().name(), done));
    }

    @Command(
            name = "reconnect",
            description =
                    "Closes all clients' connections to a volume once, when what is under way"
                            + " is answered. Those that connect again, as qemu with reconnect-delay, see"
                            + " its size.")
    void reconnect(@Parameters(paramLabel = "NAME") String name) {
        session.print(session.withClient(metadata -> new ClientReconnect(metadata, name).run()));
    }

    @Command(
            name = "unpublish",
            description = {
                "Takes a volume back from Kubernetes' nodes, for clusters that do not do it any"
                        + " more.",
                "Pods that use it get I/O errors; then any client may attach it."
            })
    void unpublish(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--node",
                            paramLabel = "NODE",
                            description = "From this one alone; else from all.")
                    Optional<String> node) {
        session.print(
                session.withClient(metadata ->
                        new VolumePublication(MetadataRequests.over(metadata), name)
                                .revoke(node, Driver::nodeId)));
    }

    @Command(
            name = "import",
            description = {
                "Writes a disk image to a volume, from its start.",
                "If the volume has data, the image is read first, and a snapshot keeps the old content."
            })
    void importImage(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "FILE") Path file,
            @Option(
                            names = "--format",
                            paramLabel = "FORMAT",
                            description = {
                                "raw, qcow2, vmdk, vhdx, vdi, vpc or another of qemu-img.",
                                "Recognised unless given; raw if no other fits."
                            })
                    Optional<String> format,
            @Mixin OverwriteOptions options) {
        Warnings warnings = new Warnings(session, progress);
        session.print(
                transfer(name)
                        .importFrom(
                                file,
                                format,
                                new OverwriteGuard(session, name, warnings),
                                options.policy()));
        warnings.succeeded();
    }

    @Command(name = "export", description = "Writes a volume to a disk image.")
    void exportImage(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "FILE") Path file,
            @Option(
                            names = "--format",
                            defaultValue = "raw",
                            paramLabel = "FORMAT",
                            description = "raw, qcow2 or another of qemu-img (${DEFAULT-VALUE}).")
                    String format) {
        session.print(transfer(name).exportTo(file, format));
    }

    private ImageTransfer transfer(String name) {
        return new ImageTransfer(
                session.ask(new ShowVolume(name), Answer.Volume.class).view(),
                session.ask(new ListServers(), Answer.Servers.class).servers(),
                () -> CopyProgress.of(session, progress));
    }

    @Command(
            name = "handover",
            description = "Moves a volume to another server, without an error at its clients.")
    void handover(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--to",
                            paramLabel = "SERVER",
                            description = "Else the server with the most of its mirrors.")
                    Optional<String> to) {
        session.print(
                session.withClient(
                        metadata -> new VolumeHandover(metadata, name).run(to.map(ServerId::new))));
    }

    @Command(
            name = "override",
            description =
                    "Lets an extent go on with a mirror that is not in sync, when those that"
                            + " are are lost for ever. Without --accept-loss it only says what would be"
                            + " lost.")
    int override(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--mirror",
                            required = true,
                            paramLabel = "ID",
                            description = "Who goes on; 'volume show' lists them.")
                    long mirror,
            @Option(
                            names = "--reason",
                            required = true,
                            paramLabel = "TEXT",
                            description = "Why; kept with the volume.")
                    String reason,
            @Option(
                            names = "--operator",
                            defaultValue = "${sys:user.name}",
                            paramLabel = "WHO",
                            description = "Who decides (${DEFAULT-VALUE}).")
                    String operator,
            @Option(names = "--accept-loss", description = "Do it.") boolean accept) {
        OverrideReport report =
                session.withClient(metadata -> {
                    VolumeOverride override = new VolumeOverride(metadata, name, mirror);
                    return accept ? override.accept(operator, reason) : override.explain();
                });
        session.print(report);
        return report.done() ? 0 : 1;
    }

    @Command(name = "delete", description = "Deletes a volume and all its mirrors.")
    void delete(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--force", description = "Also while a client has it attached.")
                    boolean force,
            @Option(
                            names = "--snapshots",
                            description = "Also if it has snapshots: they end with it.")
                    boolean snapshots,
            @Option(
                            names = "--yes",
                            description =
                                    "Does not ask. Only who types the command is asked, never a"
                                            + " script.")
                    boolean yes) {
        if (!yes && session.format() == OutputFormat.TEXT && Terminal.isInteractive()) {
            Terminal.confirm("Delete volume '" + name + "' with all that it holds?");
        }
        DeleteVolume command = new DeleteVolume(name, force, snapshots);
        session.withClient(metadata -> new VolumeDeletion(metadata).run(command));
        session.print(new DoneReport("deleted", name));
    }
}
