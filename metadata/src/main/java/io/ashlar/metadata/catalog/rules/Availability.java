package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SlowDeviceLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Determines which servers and devices are reachable. It reads their states once, so that many
 * mirrors can then be checked cheaply.
 */
public final class Availability {

    private final TablesView tables;
    private final Avoided avoided;
    private final Set<ServerId> servers = new HashSet<>();
    private final Set<DeviceId> missing = new HashSet<>();

    /** Reads the states of all servers and devices, as the leader sees them. */
    public Availability(TablesView tables, LeaderView leader) {

        this.tables = tables;
        this.avoided = leader.avoided();
        for (ServerRow row : tables.servers().rows()) {
            if (row.alive() && !leader.cutOff().contains(row.id())) {
                servers.add(row.id());
            }
        }
        for (DeviceRow row : tables.devices().rows()) {
            if (row.state() == DeviceState.FAILED || !servers.contains(row.server())) {
                missing.add(row.id());
            }
        }
    }

    /** Whether a server is alive and not cut off. */
    public boolean has(ServerId server) {
        return servers.contains(server);
    }

    /** Whether a mirror's device is online, on a server that is alive and not cut off. */
    public boolean has(MirrorId mirror) {
        return !missing.contains(tables.locations().require(mirror).device());
    }

    /**
     * Counts the copies among these mirrors of one extent. While a mirror moves between two devices
     * of a server, both are in sync for a moment. They fail together, so they are one copy.
     */
    public static int copies(TablesView tables, Stream<MirrorId> mirrors) {
        return (int) mirrors.map(mirror -> Views.serverOf(tables, mirror)).distinct().count();
    }

    /** Counts the in-sync copies of an extent that are not on these devices. */
    public static int copies(TablesView tables, ExtentRow extent, Set<DeviceId> missing) {
        return copies(
                tables,
                extent.current().stream()
                        .filter(mirror ->
                                !missing.contains(tables.locations().require(mirror).device())));
    }

    /** Returns the in-sync mirrors of an extent that are online, and not rolled back. */
    public static List<MirrorId> online(TablesView tables, ExtentRow extent) {
        return extent.current().stream().filter(mirror -> isOnline(tables, mirror)).toList();
    }

    /** Whether every extent of a volume has in-sync mirrors online on two servers. */
    public static boolean hasSecondCopy(TablesView tables, VolumeRow volume) {
        return Views.extents(tables, volume)
                .allMatch(extent -> copies(tables, online(tables, extent).stream()) > 1);
    }

    /** Whether writes to an extent wait until another of its mirrors is in sync. */
    public static boolean writesWait(TablesView tables, ExtentRow extent, Set<DeviceId> missing) {
        VolumePolicy policy = tables.volumes().require(extent.volume()).policy();
        int copies = copies(tables, extent, missing);
        // An unreachable member cannot leave a set that has the minimum size.
        return copies < policy.minCopies()
                || copies < Math.min(policy.minInSync(), extent.inSync().size());
    }

    /**
     * Whether the coordinator may keep a mirror out of sync on purpose, because it avoids its
     * device. The mirror rejoins when a move of its extent begins.
     */
    public boolean mayBeKeptOut(ExtentRow extent, MirrorId mirror) {
        return !extent.inSync().contains(mirror) && has(mirror) && canDoWithout(extent, mirror);
    }

    /** Whether a mirror is on an avoided device, and its extent has enough copies on others. */
    public boolean canDoWithout(ExtentRow extent, MirrorId mirror) {
        if (!isAvoided(mirror)) {
            return false;
        }
        VolumeRow volume = tables.volumes().require(extent.volume());
        return SlowDeviceLimits.allowKeepingOut(
                volume.policy(),
                extent,
                copies(tables, extent.current().stream().filter(this::isPreferred)),
                FlattenRule.mustCopy(tables, volume));
    }

    private boolean isPreferred(MirrorId mirror) {
        return has(mirror)
                && !isAvoided(mirror)
                && !tables.servers().require(Views.serverOf(tables, mirror)).inMaintenance();
    }

    /** Whether a mirror answers late, because of its device or its server. */
    boolean isSlow(MirrorId mirror) {
        return avoided.isSlow(Views.device(tables, mirror));
    }

    private boolean isAvoided(MirrorId mirror) {
        return avoided.includes(Views.device(tables, mirror));
    }

    /** Returns the devices whose mirrors are unreachable. */
    public Set<DeviceId> missing() {
        return missing;
    }

    /**
     * Whether a mirror's server is alive and its device is online. This reads only the tables, so
     * the applier can use it.
     */
    public static boolean isOnline(TablesView tables, MirrorId mirror) {
        LocationRow at = tables.locations().require(mirror);
        return tables.servers().get(at.server()).filter(ServerRow::alive).isPresent()
                && tables.devices().get(at.device()).filter(DeviceRow::online).isPresent();
    }
}
