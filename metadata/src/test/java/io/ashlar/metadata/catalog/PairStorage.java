package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.KnownSizes;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The data that the devices of a {@link PairCluster} hold, and the checks on it. A content is a
 * description, and a mirror is a number of bytes. The checks use none of the catalog's rules.
 */
final class PairStorage {

    static final long CAPACITY = 1000 * PairCluster.MIB;

    /** The bytes that a rewrite or a flatten adds to a volume. */
    static final long WORK = 160 * PairCluster.MIB;

    static final String MIXED = "mixed";

    /** The free space that belongs to clients. */
    private static final long HEADROOM = CAPACITY / 16;

    private final TablesView tables;
    private final Map<VolumeId, String> volumes = new HashMap<>();
    private final Map<SnapshotKey, String> snapshots = new HashMap<>();
    private final Map<VolumeId, String> beforeRewrite = new HashMap<>();
    private final Map<VolumeId, Long> sizes = new HashMap<>();
    private final Map<VolumeId, Long> inherited = new HashMap<>();
    private final Map<MirrorId, Long> stored = new HashMap<>();
    private final Map<DeviceId, Long> otherData = new HashMap<>();

    /**
     * Whether work stops at the headroom, as real servers make it. Otherwise reaching the headroom
     * is a failure, because the leader knew enough to prevent it.
     */
    boolean stopsAtHeadroom;

    /** The volumes whose first block is bad on every mirror, also in their snapshots. */
    Set<VolumeId> damaged = Set.of();

    private boolean filledByClients;

    PairStorage(TablesView tables) {
        this.tables = tables;
    }

    /** Takes the contents and sizes of a cluster that has not run yet. */
    void copyFrom(PairStorage original) {
        volumes.putAll(original.volumes);
        snapshots.putAll(original.snapshots);
        sizes.putAll(original.sizes);
        inherited.putAll(original.inherited);
        stored.putAll(original.stored);
    }

    /** Follows an applied event, and checks the result. */
    void follow(Event event) {
        for (SnapshotRow row : tables.snapshots().rows()) {
            if (!row.cuts().isEmpty() && !snapshots.containsKey(row.key())) {
                snapshots.put(row.key(), content(row.volume()));
                assertNotEquals(MIXED, content(row.volume()), "a snapshot has mixed content");
                assertFalse(
                        tables.volumes().require(row.volume()).hasSource(),
                        "a snapshot lacks the data of a source");
            }
        }
        for (VolumeRow row : tables.volumes().rows()) {
            if (!volumes.containsKey(row.id())) {
                volumes.put(
                        row.id(),
                        row.parent()
                                .map(from -> snapshots.get(from.key()))
                                .orElse(row.hasSource() ? "source" : "zeros"));
                inherited.put(row.id(), row.origin().isPresent() ? WORK : 0);
            }
            if (event.unwrapped() instanceof Event.SourceAbandoned(VolumeId id)
                    && id.equals(row.id())) {
                inherited.put(id, 0L);
            }
            if (!row.deleted()) {
                check(row);
            }
        }
        for (ExtentRow row : tables.extents().rows()) {
            assertTrue(
                    row.inSync().stream().allMatch(mirror -> stored(mirror) == size(row.volume())),
                    "an incomplete mirror is in sync");
        }
    }

    private void check(VolumeRow row) {
        assertTrue(
                inherited(row.id()) == 0
                        || SourceRule.of(tables, row.id()).isPresent()
                        || row.origin()
                                .flatMap(from -> tables.snapshots().get(from.key()))
                                .isPresent(),
                "a volume has lost its parent or its source");
        if (content(row.id()).equals(MIXED) && !row.recoverable()) {
            Optional<ReplicationRow> group =
                    tables.table(Schema.REPLICATIONS)
                            .get(PairReplication.GROUP)
                            .filter(found ->
                                    !found.state().role().offers()
                                            && found.volumes().contains(row.id()));
            // A volume without publications admits every client.
            assertEquals(
                    List.of(group.isPresent() ? ReplicationRow.NODE : RewriteRow.NODE),
                    row.publications().rows().stream().map(Publications.Publication::node).toList(),
                    "clients can read mixed content");
            assertEquals(
                    Optional.of(contentBeforeRewrite(row.id())),
                    tables.rewrites()
                            .get(row.id())
                            .map(RewriteRow::previous)
                            .or(() -> group.map(found -> found.state().points().getLast().name()))
                            .flatMap(previous -> read(row.id(), previous)),
                    "the rewrite cannot be undone");
        }
    }

    /** Checks a command of the leader's periodic tasks. */
    void checkAutomatic(Command command) {
        assertFalse(
                command instanceof Command.ExpireSnapshot c
                        && !c.device().isEmpty()
                        && !filledByClients,
                "background work leads to the deletion of a snapshot");
    }

    String content(VolumeId volume) {
        return Objects.requireNonNull(volumes.get(volume));
    }

    String contentBeforeRewrite(VolumeId volume) {
        return beforeRewrite.getOrDefault(volume, content(volume));
    }

    void setContent(VolumeId volume, String content) {
        if (content.equals(MIXED) && !content(volume).equals(MIXED)) {
            beforeRewrite.put(volume, content(volume));
        }
        volumes.put(volume, content);
        check(tables.volumes().get(volume).orElseThrow());
    }

    /** Returns the content of a snapshot, if it is taken and not deleted. */
    Optional<String> read(VolumeId volume, String name) {
        return tables.snapshots().rows().stream()
                .filter(row ->
                        row.volume().equals(volume) && row.name().equals(name) && !row.deleted())
                .findFirst()
                .map(row -> snapshots.get(row.key()));
    }

    /** Returns the content that a snapshot was taken with. */
    String contentOf(SnapshotRow row) {
        return Objects.requireNonNull(snapshots.get(row.key()));
    }

    long size(VolumeId volume) {
        return sizes.getOrDefault(volume, 0L);
    }

    long stored(MirrorId mirror) {
        return stored.getOrDefault(mirror, 0L);
    }

    /** Returns the bytes that a clone still reads from its parent. */
    long inherited(VolumeId volume) {
        return inherited.getOrDefault(volume, 0L);
    }

    DeviceId deviceOf(MirrorId mirror) {
        return tables.locations().get(mirror).orElseThrow().device();
    }

    /** Adds data to a volume's in-sync mirrors, unless the work must stop. */
    boolean write(VolumeId volume, long bytes) {
        ExtentId extent = tables.volumes().get(volume).orElseThrow().extents().getFirst();
        boolean written = store(tables.extents().get(extent).orElseThrow().inSync(), bytes);
        sizes.merge(volume, written ? bytes : 0, Long::sum);
        return written;
    }

    /** Copies half of a parent's data into its clone. */
    void flatten(VolumeId clone) {
        if (write(clone, WORK / 2)) {
            inherited.merge(clone, -WORK / 2, Long::sum);
        }
    }

    /** Copies half of a volume to a mirror, and returns whether that is complete. */
    boolean copy(VolumeId volume, MirrorId mirror) {
        store(List.of(mirror), Math.min(size(volume) - stored(mirror), size(volume) / 2));
        return stored(mirror) == size(volume);
    }

    private boolean store(List<MirrorId> mirrors, long bytes) {
        if (bytes > 0
                && mirrors.stream().anyMatch(mirror -> free(deviceOf(mirror)) - bytes < HEADROOM)) {
            assertTrue(
                    stopsAtHeadroom || filledByClients,
                    "background work takes the clients' headroom");
            return false;
        }
        mirrors.forEach(mirror -> stored.merge(mirror, bytes, Long::sum));
        return true;
    }

    private long free(DeviceId device) {
        long free = CAPACITY - otherData.getOrDefault(device, 0L);
        for (LocationRow at : tables.locations().rows()) {
            free -= at.device().equals(device) ? stored(at.mirror()) : 0;
        }
        return free;
    }

    /** Fills every device with other data, until this much is free. */
    void leaveFree(long bytes) {
        tables.devices()
                .rows()
                .forEach(row -> otherData.merge(row.id(), free(row.id()) - bytes, Long::sum));
        filledByClients |= bytes < HEADROOM;
    }

    /** Adds sizes by which the deletion of any snapshot relieves a device. */
    LeaderView withLargeSnapshots(LeaderView observed) {
        KnownSizes known =
                new KnownSizes() {
                    @Override
                    public Optional<MirrorSpace> find(MirrorId mirror) {
                        VolumeId volume =
                                tables.extents()
                                        .get(tables.locations().get(mirror).orElseThrow().extent())
                                        .orElseThrow()
                                        .volume();
                        List<SnapshotId> ids =
                                tables.snapshots().rows().stream()
                                        .filter(row -> row.volume().equals(volume))
                                        .map(SnapshotRow::id)
                                        .toList();
                        return Optional.of(
                                new MirrorSpace(
                                        mirror,
                                        true,
                                        ids,
                                        IntStream.range(0, ids.size())
                                                .mapToObj(i -> new MirrorSpace.Span(i, i, HEADROOM))
                                                .toList()));
                    }

                    @Override
                    public Set<DeviceId> listed() {
                        return Set.of();
                    }
                };
        Map<ServerId, ServerReport> reports = new HashMap<>(observed.reports());
        reports.replaceAll((_, report) -> report.withLoad(report.load().withSizes(known)));
        return LeaderView.of(reports, observed.cutOff(), observed.levels(), 0);
    }

    void removeOtherData() {
        otherData.clear();
    }

    ServerReport report(ServerId server, SpaceDemand demand) {
        List<ServerReport.DeviceSpace> spaces = new ArrayList<>();
        for (DeviceRow row : tables.devices().rows()) {
            if (row.server().equals(server)) {
                long free = free(row.id());
                spaces.add(new ServerReport.DeviceSpace(row.id(), CAPACITY - free, free));
            }
        }
        List<ServerLoad.MirrorSize> mirrors = new ArrayList<>();
        List<DamagedPage> pages = new ArrayList<>();
        for (LocationRow at : tables.locations().rows()) {
            if (at.server().equals(server) && stored(at.mirror()) > 0) {
                mirrors.add(new ServerLoad.MirrorSize(at.mirror(), stored(at.mirror())));
                if (damaged.contains(tables.extents().get(at.extent()).orElseThrow().volume())) {
                    pages.add(
                            new DamagedPage(at.mirror(), 0, List.of(1L), -1, DamagedPage.CURRENT));
                }
            }
        }
        ServerLoad load = ServerLoad.NONE.withMirrors(mirrors).withDemand(demand);
        List<DeviceId> checked = spaces.stream().map(ServerReport.DeviceSpace::device).toList();
        return new ServerReport("", List.of(), spaces)
                .withLevel(ServerReport.LEVEL)
                .withLoad(
                        pages.isEmpty()
                                ? load
                                : load.withDeviceChecks(
                                        new DeviceChecks(checked, List.of(), List.of(), pages)));
    }
}
