package io.ashlar.dataplane.server.recovery;

import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.server.control.Notices;
import io.ashlar.dataplane.shard.Devices;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.store.DeviceStore;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.model.InSyncMirror;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds mirrors on this server that were restored to an older state. The metadata records how far
 * each extent's write history has been flushed, and a restored mirror lacks some of those writes.
 * Such a mirror is thus resynced before it is needed, even if its volume is idle (protocol.md,
 * hazard H33).
 *
 * <p>The check runs on one thread, after start-up and whenever any server's session with the
 * metadata group begins or ends. It therefore also runs when this server's virtual machine is
 * restored from a snapshot that includes memory: the process does not restart, but its session
 * changes.
 */
public final class MirrorRollbackCheck implements GarbageCollection.RollbackChecks {
    public static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Extra delay between checks for each mirror, which bounds the load on the metadata leader. */
    private static final Duration PER_MIRROR = Duration.ofMillis(2);

    private static final Logger LOG = LoggerFactory.getLogger(MirrorRollbackCheck.class);

    private final RollbackReports reports;
    private final Placements placements;
    private final Devices hosted;
    private final Function<DeviceStore, Path> directories;
    private final Notices.Topic servers;
    private long notBefore = System.nanoTime();

    /** The devices that were checked since the servers last changed. */
    private final Set<DeviceId> checked = new HashSet<>();

    /** The devices that were checked at least once. */
    private final Set<DeviceId> everChecked = ConcurrentHashMap.newKeySet();

    public MirrorRollbackCheck(
            RollbackReports reports,
            Placements placements,
            Devices hosted,
            Function<DeviceStore, Path> directories,
            Notices notices) {
        this.reports = reports;
        this.placements = placements;
        this.hosted = hosted;
        this.directories = directories;
        this.servers = notices.topic(Notice::servers);
    }

    /**
     * Returns whether a check is pending. No check is pending until a heartbeat reply has carried
     * the metadata group's change counters.
     */
    public boolean due() {
        return servers.known() && (servers.changed() || !unchecked().isEmpty());
    }

    /** Returns the devices that this process has checked. Thread-safe. */
    public Set<DeviceId> checkedDevices() {
        return Set.copyOf(everChecked);
    }

    /** Thread-safe. */
    @Override
    public boolean covers(List<DeviceId> devices) {
        return everChecked.containsAll(devices);
    }

    /** Thread-safe. */
    @Override
    public void repeat() {
        hosted.all().forEach(this::check);
    }

    public void run() {
        if (!due() || System.nanoTime() - notBefore < 0) {
            return;
        }
        servers.ifChanged(() -> {
            checked.clear();
            return true;
        });
        long listed = 0;
        for (DeviceStore device : unchecked()) {
            listed += check(device);
            checked.add(device.device());
            everChecked.add(device.device());
        }
        notBefore = System.nanoTime() + INTERVAL.plus(PER_MIRROR.multipliedBy(listed)).toNanos();
    }

    private List<DeviceStore> unchecked() {
        return hosted.all().stream().filter(device -> !checked.contains(device.device())).toList();
    }

    /** Returns how many mirrors were compared. */
    private int check(DeviceStore device) {
        RollbackReports.Walk walk = reports.some(device.device(), this::rolledBack);
        if (walk.reported() > 0) {
            LOG.error(
                    "device {} was rolled back: {} of its mirrors lack flushed data. They are not trusted, and are resynced from the other servers",
                    directories.apply(device),
                    walk.reported());
        }
        return walk.listed();
    }

    /**
     * Selects the mirrors that are behind the flushed position in the mapping tables. There are no
     * false positives, because the tables were read before the mirrors, and the position of a
     * healthy in-sync mirror never decreases.
     */
    private List<InSyncMirror> rolledBack(List<InSyncMirror> members) {
        List<InSyncMirror> found = new ArrayList<>();
        members.stream()
                .collect(Collectors.groupingBy(member -> placements.of(member.volume())))
                .forEach((shard, some) ->
                        found.addAll(
                                shard.call(() ->
                                        some.stream()
                                                .filter(shard.mirrors()::lacksFlushedData)
                                                .toList())));
        return found;
    }
}
