package io.ashlar.ops.volume;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.PublishedName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.NbdUris;
import io.ashlar.ops.report.OwnerReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.snapshot.SnapshotsReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One volume with its rows in the three mapping tables: volume to extents, extent to mirrors, and
 * mirror to server and device.
 *
 * @param size the volume's size in bytes
 * @param extentSize the extent size in bytes
 * @param coordinator the server that holds the lease, if any
 * @param epoch the epoch of the newest lease; 0 if there has never been a lease
 * @param uris an NBD URI for each live server that has a mirror
 * @param snapshots the volume's snapshots, in the order in which they were requested
 * @param limits the I/O limits, if any
 * @param origin the parent snapshot as VOLUME@NAME, while a clone still depends on it
 * @param masterKey the master key that wraps the volume's key, if the volume is encrypted
 * @param lastBackup the last successful backup; filled in only for {@code volume show} and the
 *     console
 * @param backupSchedules the volume's backup schedules; filled in only for {@code volume show} and
 *     the console
 * @param deviceClass the class of the devices that may store its mirrors; empty for any
 * @param strictZones whether the mirrors of an extent must be in distinct zones
 * @param minCopies the number of in-sync mirrors below which writes wait
 * @param publications the nodes that may use the volume; empty if any client may
 * @param blockSize the logical block size for NVMe hosts, in bytes
 * @param nvme the publications of the volume and its snapshots to NVMe hosts; filled in only for
 *     {@code volume show} and the console
 * @param formerNames the earlier names under which NBD clients still reach it
 */
public record VolumeReport(
        String name,
        long id,
        long size,
        long extentSize,
        int minInSync,
        Optional<String> coordinator,
        long epoch,
        List<String> uris,
        List<Extent> extents,
        List<Mirror> mirrors,
        List<SnapshotsReport.Snapshot> snapshots,
        Optional<Limits> limits,
        Optional<String> origin,
        Optional<String> masterKey,
        Optional<LastBackup> lastBackup,
        List<BackupSchedule> backupSchedules,
        Optional<String> deviceClass,
        boolean strictZones,
        int minCopies,
        List<Publication> publications,
        int blockSize,
        List<NvmeReport> nvme,
        Map<String, String> labels,
        List<String> formerNames)
        implements Report {

    /**
     * A node that may use the volume, and the NBD export name that it attaches.
     *
     * @param owner empty if an operator or a platform has made the publication
     */
    public record Publication(
            String node, String export, boolean readOnly, Optional<OwnerReport> owner) {}

    /**
     * A schedule that backs up this volume.
     *
     * @param failure the error of its last run; empty if it succeeded
     */
    public record BackupSchedule(String store, String period, String failure) {
        private String text() {
            return "\nscheduled every %s to %s%s"
                    .formatted(period, store, failure.isEmpty() ? "" : "; last error: " + failure);
        }
    }

    /** I/O limits, shared by all clients; 0 means no limit. */
    public record Limits(long iops, long bytesPerSecond, long burstSeconds) {

        private static Optional<Limits> of(VolumeLimits limits) {
            return limits.any()
                    ? Optional.of(
                            new Limits(
                                    limits.iops(),
                                    limits.bytesPerSecond(),
                                    limits.burst().toSeconds()))
                    : Optional.empty();
        }

        private String text() {
            List<String> all = new ArrayList<>();
            if (iops > 0) {
                all.add(iops + " requests per second");
            }
            if (bytesPerSecond > 0) {
                all.add(new ByteSize(bytesPerSecond) + " per second");
            }
            return String.join(", ", all)
                    + (burstSeconds > 0 ? "; bursts of " + burstSeconds + " s" : "");
        }
    }

    /** An extent with its mirrors and in-sync set. */
    public record Extent(
            long id,
            int index,
            List<Long> mirrors,
            List<Long> inSync,
            long setVersion,
            List<EpochStart> history,
            long lossyActivations,
            List<Decision> overrides) {}

    /**
     * An operator's override of an extent's in-sync set.
     *
     * @param epoch the last epoch before the override took effect
     * @param kept the mirrors that form the new in-sync set
     * @param abandoned the mirrors that were removed from the set
     * @param at the time of the override, by the operator's clock
     * @param waits whether the override is pending, because no coordinator has activated the extent
     *     since
     */
    public record Decision(
            long epoch,
            List<Long> kept,
            List<Long> abandoned,
            String operator,
            String reason,
            String at,
            boolean waits) {}

    /**
     * A mirror and its location.
     *
     * @param extent the id of its extent
     * @param device the id of its device
     * @param serverState {@code alive} or {@code expired}
     */
    public record Mirror(
            long id,
            long extent,
            String server,
            String device,
            String serverState,
            boolean inSync) {}

    /** Builds the report from a volume's rows. */
    public static VolumeReport of(VolumeView view) {
        return of(view, NbdUris.PLAIN);
    }

    /** Like {@link #of(VolumeView)}, with the URIs that the servers accept. */
    public static VolumeReport of(VolumeView view, NbdUris uris) {
        return of(
                view,
                uris,
                Optional.empty(),
                new Answer.Jobs(List.of(), List.of(), List.of(), 0),
                List.of());
    }

    /** Also asks for the volume's parent, its backups and its NVMe hosts. */
    public static VolumeReport ask(MetadataClient metadata, VolumeView view) {
        return of(
                view,
                NbdUris.ask(metadata),
                view.volume().parent().flatMap(origin -> parent(metadata, origin)),
                metadata.ask(new Query.ListJobs(List.of(view.volume().id())), Answer.Jobs.class),
                NvmeReport.ask(metadata, view));
    }

    /** A token does not see a parent outside its prefix. */
    private static Optional<String> parent(MetadataClient metadata, Origin origin) {
        return metadata.findView(new Query.ReadVolume(origin.volume()))
                .map(parent -> name(parent, origin));
    }

    private static String name(VolumeView view, Origin origin) {
        return view.volume().name()
                + "@"
                + view.snapshots().stream()
                        .filter(snapshot -> snapshot.id().equals(origin.snapshot()))
                        .map(SnapshotRow::name)
                        .findFirst()
                        .orElseGet(origin.snapshot()::toString);
    }

    private static VolumeReport of(
            VolumeView view,
            NbdUris uris,
            Optional<String> origin,
            Answer.Jobs backups,
            List<NvmeReport> hosts) {
        VolumeRow volume = view.volume();
        return new VolumeReport(
                volume.name(),
                volume.id().value(),
                volume.sizeBytes(),
                volume.extentBytes(),
                volume.policy().minInSync(),
                volume.lease().holder().map(Holder::server).map(Object::toString),
                volume.lease().epoch(),
                uris(view, uris),
                view.extents().stream().map(VolumeReport::extent).toList(),
                mirrors(view),
                SnapshotsReport.of(view, Instant.now()).snapshots(),
                Limits.of(volume.policy().limits()),
                origin,
                volume.policy().key().map(key -> key.master().name()),
                LastBackup.of(backups),
                backups.jobs().stream()
                        .map(job ->
                                new BackupSchedule(
                                        job.task().store(),
                                        job.recurrence().every().toString(),
                                        job.state().failure()))
                        .toList(),
                volume.policy().deviceClass().map(DeviceClass::name),
                volume.policy().strictZones(),
                volume.policy().minCopies(),
                volume.publications().rows().stream()
                        .map(row ->
                                new Publication(
                                        row.node(),
                                        new PublishedName(volume.name(), row.number()).toString(),
                                        row.readOnly(),
                                        row.owner().map(OwnerReport::of)))
                        .toList(),
                volume.blockBytes(),
                hosts,
                volume.labels(),
                volume.formerNames());
    }

    private static List<String> uris(VolumeView view, NbdUris uris) {
        return view.servers().values().stream()
                .filter(ServerRow::alive)
                .sorted((a, b) -> a.id().compareTo(b.id()))
                .map(server -> uris.uri(server.nbdAddress(), view.volume().name()))
                .toList();
    }

    private static Extent extent(ExtentRow row) {
        return new Extent(
                row.id().value(),
                row.index(),
                ids(row.mirrors()),
                ids(row.inSync()),
                row.setVersion(),
                row.history(),
                row.lossyActivations(),
                row.overrides().stream().map(made -> decision(row, made)).toList());
    }

    private static Decision decision(ExtentRow row, OverrideRecord made) {
        return new Decision(
                made.epoch(),
                ids(made.kept()),
                ids(made.abandoned()),
                made.operator(),
                made.reason(),
                Instant.ofEpochMilli(made.atMillis()).toString(),
                row.overridden() && made.equals(row.overrides().getLast()));
    }

    private static List<Mirror> mirrors(VolumeView view) {
        List<Mirror> mirrors = new ArrayList<>();
        for (ExtentRow extent : view.extents()) {
            for (MirrorId id : extent.mirrors()) {
                LocationRow location = view.location(id);
                ServerRow server = view.serverOf(id);
                mirrors.add(
                        new Mirror(
                                id.value(),
                                extent.id().value(),
                                server.id().name(),
                                location.device().toString(),
                                server.state().name().toLowerCase(Locale.ROOT),
                                extent.inSync().contains(id)));
            }
        }
        return List.copyOf(mirrors);
    }

    private static List<Long> ids(List<MirrorId> mirrors) {
        return mirrors.stream().map(MirrorId::value).toList();
    }

    @Override
    public String text() {
        TextTable volume =
                new TextTable(
                        "NAME",
                        "ID",
                        "SIZE",
                        "EXTENTS",
                        "OF",
                        "MIN IN SYNC",
                        "COORDINATOR",
                        "EPOCH");
        volume.row(
                name,
                id,
                new ByteSize(size),
                extents.size(),
                new ByteSize(extentSize),
                minInSync,
                coordinator.orElse(""),
                epoch);
        TextTable sets =
                new TextTable("EXTENT", "INDEX", "MIRRORS", "IN SYNC", "VERSION", "EPOCHS");
        for (Extent e : extents) {
            sets.row(
                    e.id,
                    e.index,
                    list(e.mirrors),
                    list(e.inSync),
                    e.setVersion,
                    epochs(e.history));
        }
        TextTable places = new TextTable("MIRROR", "EXTENT", "SERVER", "DEVICE", "IN SYNC");
        for (Mirror m : mirrors) {
            String inSync = m.inSync ? "yes" : "no";
            places.row(
                    m.id,
                    m.extent,
                    m.server,
                    m.device,
                    m.serverState.equals("alive")
                            ? inSync
                            : inSync + ", but its server is " + m.serverState);
        }
        return """
        volume
        %s

        mirrors (extent -> mirrors)
        %s

        locations (mirror -> server, device)
        %s

        attach at any of
        %s%s\
        """
                        .formatted(volume, sets, places, String.join("\n", uris), decisions())
                + origin.map(from -> "\n\nclone of\n" + from).orElse("")
                + (blockSize == VolumeRow.DEFAULT_BLOCK_BYTES
                        ? ""
                        : "\n\nblock size\n" + blockSize + " bytes")
                + (labels.isEmpty() ? "" : "\n\nlabels\n" + new LabelsReport(name, labels).text())
                + (formerNames.isEmpty()
                        ? ""
                        : "\n\nformer names, reserved for NBD clients\n"
                                + String.join("\n", formerNames))
                + published()
                + hosts()
                + rules()
                + limits.map(set -> "\n\nlimit for all clients\n" + set.text()).orElse("")
                + masterKey.map(key -> "\n\nencrypted\nmaster key " + key).orElse("")
                + backups()
                + (snapshots.isEmpty()
                        ? ""
                        : "\n\nsnapshots\n" + new SnapshotsReport(snapshots).text());
    }

    private String published() {
        TextTable owners = new TextTable("MACHINE", "USED BY", "GUEST", "SINCE", "EXPORT");
        TextTable nodes = new TextTable("NODE", "EXPORT", "ACCESS");
        for (Publication row : publications) {
            row.owner.ifPresentOrElse(
                    owner ->
                            owners.row(
                                    owner.machine(),
                                    owner.user(),
                                    owner.guest().orElse("-"),
                                    owner.since(),
                                    row.export),
                    () ->
                            nodes.row(
                                    row.node,
                                    row.export,
                                    row.readOnly ? "read-only" : "read-write"));
        }
        return (publications.stream().anyMatch(row -> row.owner.isPresent())
                        ? "\n\nowned by\n" + owners
                        : "")
                + (publications.stream().anyMatch(row -> row.owner.isEmpty())
                        ? "\n\npublished to\n" + nodes
                        : "");
    }

    private String hosts() {
        if (nvme.isEmpty()) {
            return "";
        }
        TextTable table = new TextTable("NAME", "HOST", "SUBSYSTEM", "DEVICE");
        nvme.forEach(row -> table.row(row.name(), row.host(), row.subsystem(), row.device()));
        return "\n\nNVMe, at " + String.join(", ", nvme.getFirst().addresses()) + "\n" + table;
    }

    private String rules() {
        List<String> rules = new ArrayList<>();
        deviceClass.ifPresent(name -> rules.add("device class " + name));
        if (strictZones) {
            rules.add("strict zones");
        }
        if (minCopies > 1) {
            rules.add("writes wait below " + minCopies + " copies");
        }
        return rules.isEmpty() ? "" : "\n\nrules for mirrors\n" + String.join(", ", rules);
    }

    private String backups() {
        if (lastBackup.isEmpty() && backupSchedules.isEmpty()) {
            return "";
        }
        return "\n\nlast good backup\n"
                + lastBackup.map(LastBackup::text).orElse("none")
                + backupSchedules.stream().map(BackupSchedule::text).collect(Collectors.joining());
    }

    /** The table of overrides; empty for most volumes. */
    private String decisions() {
        TextTable table =
                new TextTable(
                        "EXTENT", "EPOCH", "WENT ON", "ABANDONED", "AT", "OPERATOR", "REASON");

        for (Extent e : extents) {
            for (Decision d : e.overrides) {

                table.row(
                        e.id,
                        d.waits ? "pending" : d.epoch,
                        list(d.kept),
                        list(d.abandoned),
                        d.at,
                        d.operator,
                        d.reason);
            }
        }
        return table.isEmpty() ? "" : "\n\noverrides by operators\n" + table;
    }

    private static String list(List<Long> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Formats the last four epochs as {@code epoch:first seq}. The whole history can be long. */
    private static String epochs(List<EpochStart> history) {
        int shown = 4;
        String newest =
                history.stream()
                        .skip(Math.max(0, history.size() - shown))
                        .map(start -> start.epoch() + ":" + start.firstSeq())
                        .collect(Collectors.joining(" "));
        return history.size() > shown ? "... " + newest : newest;
    }
}
