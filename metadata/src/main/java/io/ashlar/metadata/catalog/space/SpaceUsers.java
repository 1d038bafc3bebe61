package io.ashlar.metadata.catalog.space;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.ExtentSizes;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Says who has taken the space of a device. */
public final class SpaceUsers {

    /** The number of volumes that a message names. */
    private static final int NAMED = 3;

    private final TablesView tables;
    private final LeaderView leader;

    public SpaceUsers(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.leader = leader;
    }

    /** Returns what each volume stores on a device, with its snapshots and after compression. */
    public Map<VolumeId, Long> bytesByVolume(DeviceId device) {
        Map<VolumeId, Long> bytes = new TreeMap<>();
        ExtentSizes sizes = new ExtentSizes(tables, leader.reports());
        Views.scanMirrors(
                tables,
                device,
                (key, at) ->
                        sizes.find(key.mirror())
                                .ifPresent(space ->
                                        bytes.merge(
                                                at.volume(),
                                                space.bytes() - space.savedBytes(),
                                                Long::sum)));
        return bytes;
    }

    /** Describes a device that is short of space. */
    public String shortage(DeviceRoom device) {
        DeviceRow row = tables.devices().require(device.id());
        return "device %s of server '%s' has %s free%s"
                .formatted(
                        row.path(), row.server(), new ByteSize(device.freeBytes()), users(device));
    }

    /** Names a device and its users in a cluster event. */
    String forEvent(DeviceRoom device) {
        DeviceRow row = tables.devices().require(device.id());
        return row.path() + " of " + row.server() + users(device);
    }

    private String users(DeviceRoom device) {
        String users =
                device.isFileSystemFull()
                        ? "other files on its file system"
                        : bytesByVolume(device.id()).entrySet().stream()
                                .sorted(Map.Entry.<VolumeId, Long>comparingByValue().reversed())
                                .limit(NAMED)
                                .map(user ->
                                        Views.reference(
                                                        tables,
                                                        tables.volumes().require(user.getKey()))
                                                + ": "
                                                + new ByteSize(user.getValue()))
                                .collect(Collectors.joining(", "));
        return users.isEmpty() ? "" : NewsRow.SPACE_USERS + users + ")";
    }
}
