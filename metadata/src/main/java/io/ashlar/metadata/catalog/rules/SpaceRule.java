package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerReport.DeviceSpace;
import io.ashlar.metadata.model.SpaceLimits;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides what space background work may take. Work may start on a device if its reported free
 * space covers the work, what all work in flight has yet to write, and the space that is left to
 * clients ({@link SpaceLimits}). A device without a report refuses nothing.
 *
 * <p>An instance holds the reservations that follow from one state of the tables and the reports.
 * Not thread-safe.
 */
public final class SpaceRule {

    /** The most unsettled extents that are searched for copies in progress. */
    private static final int MAX_UNSETTLED = 4096;

    private final TablesView tables;
    private final ReportedSizes sizes;
    private final Map<DeviceId, DeviceSpace> spaces = new HashMap<>();
    private final Map<DeviceId, Long> reserved = new HashMap<>();

    private SpaceRule(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.sizes = new ReportedSizes(tables, leader.reports());
        for (ServerReport report : leader.reports().values()) {
            report.devices().forEach(space -> spaces.put(space.device(), space));
        }
        for (Map.Entry<ExtentId, VolumeId> entry :
                tables.unsettled()
                        .page(new ExtentId(1), new ExtentId(Long.MAX_VALUE), MAX_UNSETTLED)) {
            reserveCopies(tables.extents().get(entry.getKey()).orElseThrow());
        }
    }

    /** Whether a device has so little free space that scheduled snapshots are deleted. */
    public static boolean nearlyFull(DeviceSpace space) {
        return space.freeBytes() < new SpaceLimits(space.usableBytes()).nearlyFullBytes();
    }

    /**
     * Returns the reason if a mirror of the volume cannot take more data. A need of 0 fits on any
     * device.
     *
     * @param bytesByExtent the additional bytes in each of the volume's extents, by index
     */
    public static Optional<String> shortage(
            TablesView tables, LeaderView leader, VolumeRow volume, List<Long> bytesByExtent) {
        SpaceRule rule = new SpaceRule(tables, leader);
        return rule.byDevice(volume, bytesByExtent).entrySet().stream()
                .filter(need -> !rule.fits(need.getKey(), need.getValue()))
                .findFirst()
                .map(need -> rule.describe(need.getKey(), need.getValue()));
    }

    private void reserveCopies(ExtentRow row) {
        for (MirrorId mirror : row.mirrors()) {
            if (!row.inSync().contains(mirror) && !row.retiring().contains(mirror)) {
                long left = Math.max(0, sizes.ofCopy(row) - sizes.atLeast(mirror));
                reserved.merge(deviceOf(mirror), left, Long::sum);
            }
        }
    }

    /** Returns what the mirrors of a volume need on each device, without needs of 0. */
    private Map<DeviceId, Long> byDevice(VolumeRow volume, List<Long> bytesByExtent) {
        Map<DeviceId, Long> needs = new LinkedHashMap<>();
        for (int i = 0; i < Math.min(bytesByExtent.size(), volume.extents().size()); i++) {
            if (bytesByExtent.get(i) > 0) {
                ExtentRow row = tables.extents().get(volume.extents().get(i)).orElseThrow();
                for (MirrorId mirror : row.mirrors()) {
                    needs.merge(deviceOf(mirror), bytesByExtent.get(i), Long::sum);
                }
            }
        }
        return needs;
    }

    private DeviceId deviceOf(MirrorId mirror) {
        return tables.locations().get(mirror).orElseThrow().device();
    }

    private boolean fits(DeviceId device, long bytes) {
        return bytes <= available(device);
    }

    /** Returns the bytes that new work may take. It is negative if the device is too full. */
    private long available(DeviceId device) {
        DeviceSpace space = spaces.get(device);
        return space == null
                ? Long.MAX_VALUE
                : space.freeBytes()
                        - reserved.getOrDefault(device, 0L)
                        - new SpaceLimits(space.usableBytes()).startBytes();
    }

    private String describe(DeviceId device, long bytes) {
        DeviceRow row = tables.devices().get(device).orElseThrow();
        DeviceSpace space = spaces.getOrDefault(device, new DeviceSpace(device, 0, 0));
        long others = reserved.getOrDefault(device, 0L);
        return "it needs %s on device %s of server '%s', which has %s available (%s free, less %s kept for clients%s)"
                .formatted(
                        new ByteSize(bytes),
                        row.path(),
                        row.server(),
                        new ByteSize(Math.max(0, available(device))),
                        new ByteSize(space.freeBytes()),
                        new ByteSize(new SpaceLimits(space.usableBytes()).startBytes()),
                        others == 0
                                ? ""
                                : " and " + new ByteSize(others) + " reserved for other work");
    }
}
