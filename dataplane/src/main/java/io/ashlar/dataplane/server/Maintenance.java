package io.ashlar.dataplane.server;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Durations;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.VolumeRow;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic maintenance of a storage server: reports failed devices, refreshes addresses, takes
 * over volumes that need a coordinator, and frees deleted mirrors and snapshots. {@link
 * PeriodicTasks} runs each job on its own thread.
 */
final class Maintenance {

    private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);

    /** The interval of the full mirror listing, which runs even if nothing was deleted. */
    private static final Duration LIST_PLACED = Duration.ofMinutes(1);

    /**
     * The time added to the interval of the full listing for each listed mirror, to bound the load
     * on the metadata leader.
     */
    private static final Duration PER_MIRROR = Duration.ofMillis(20);

    private final Notices notices;
    private final Notices.Topic servers;
    private final Notices.Topic ended;
    private final ServerId self;
    private final MetadataClient client;
    private final List<Shard> shards;
    private final Placements placements;
    private final AddressBook addresses;
    private final List<LogStore> devices;
    private final Set<DeviceId> reported = new HashSet<>();
    private long snapshotsEnded = -1;
    private long mirrorsGone = -1;
    private long nextList = System.nanoTime();
    private int devicesListed;
    private volatile Set<DeviceId> slow = Set.of();

    Maintenance(
            ServerId self,
            MetadataClient client,
            List<Shard> shards,
            Placements placements,
            AddressBook addresses,
            List<LogStore> devices,
            Notices notices) {
        this.notices = notices;
        this.servers = notices.topic(Notice::servers);
        this.ended = notices.topic(Notice::ended);
        this.self = self;
        this.client = client;
        this.shards = shards;
        this.placements = placements;
        this.addresses = addresses;
        this.devices = devices;
    }

    /** Reports failed devices to the metadata group, which then places no mirrors on them. */
    void reportFailedDevices() {
        for (LogStore store : devices) {
            if (store.failure().isPresent()) {
                // Report every time: each registration marks the server's devices as healthy.
                Answer answer = client.submit(new Command.ReportDevice(self, store.device(), true));
                if (answer instanceof Answer.Done && reported.add(store.device())) {
                    LOG.error(
                            "{}; its mirrors will be rebuilt on other devices",
                            store.failure().get());
                }
            }
        }
    }

    /**
     * Refreshes the addresses of the other servers, and the set of slow devices, if they may have
     * changed.
     */
    void readAddresses() {
        servers.ifChanged(this::listServers);
    }

    /** Returns the cluster's slow devices, as last read. Thread-safe. */
    Set<DeviceId> slowDevices() {
        return slow;
    }

    /** Returns whether {@link #readAddresses} would send a query. Call on the same thread. */
    boolean lacksAddresses() {
        return servers.changed();
    }

    private boolean listServers() {
        if (client.ask(new Query.ListServers()) instanceof Answer.Servers found) {
            addresses.update(found.servers());
            slow = DeviceRow.slowIds(found.devices());
            for (Shard shard : shards) {
                shard.execute(() -> shard.avoidForReads(slow));
            }
            return true;
        }
        return false;
    }

    /** Takes over volumes that have no coordinator but need one to resync or move mirrors. */
    void takeOverUncoordinated() {
        if (notices.work()
                && client.ask(new Query.ListNeglected(self)) instanceof Answer.Volumes found) {
            for (VolumeRow volume : found.volumes()) {
                if (client.ask(new Query.ReadVolume(volume.id())) instanceof Answer.Volume shown) {
                    Shard shard = placements.of(volume.id());
                    shard.execute(() -> shard.volume(shown.view()).care());
                }
            }
        }
    }

    /**
     * Passes changes in the mapping tables, such as planned moves and operator overrides, to the
     * running coordinators.
     */
    void followPlans() {
        Set<VolumeId> unsettled = new LinkedHashSet<>();
        for (Shard shard : shards) {
            unsettled.addAll(shard.loop().submit(shard::unsettled).syncUninterruptibly().getNow());
        }
        if (notices.work()
                && client.ask(new Query.ListReplanned(self)) instanceof Answer.Volumes found) {
            found.volumes().forEach(volume -> unsettled.add(volume.id()));
        }
        for (VolumeId id : unsettled) {
            if (client.ask(new Query.ReadVolume(id)) instanceof Answer.Volume shown) {
                Shard shard = placements.of(id);
                shard.execute(() -> shard.volume(shown.view()).replanned(shown.view()));
            }
        }
    }

    /**
     * Frees deleted snapshots, and mirrors that the mapping tables no longer place here because
     * their volume was deleted or they were rebuilt elsewhere. Mirrors and snapshots with ids that
     * the tables have not assigned yet are kept, because the tables may have been restored from an
     * old copy.
     */
    void dropUnplaced() {
        // The full listing also finds snapshots that were taken or copied during their deletion.
        int open = devices.size();
        if (System.nanoTime() - nextList >= 0 || open > devicesListed) {
            follow(new Query.ListMirrors(self))
                    .filter(placed -> placed.knownMirrors().any())
                    .ifPresent(placed -> {
                        Duration pause =
                                LIST_PLACED.plus(
                                        Durations.times(PER_MIRROR, placed.mirrors().size(), 1));
                        nextList = System.nanoTime() + pause.toNanos();
                        devicesListed = open;
                    });
        } else {
            ended.ifChanged(() ->
                    follow(new Query.ListMirrors(self, snapshotsEnded, mirrorsGone, true))
                            .isPresent());
        }
    }

    private Optional<Answer.MirrorsOn> follow(Query.ListMirrors query) {
        if (!(client.ask(query) instanceof Answer.MirrorsOn placed)) {
            return Optional.empty();
        }
        snapshotsEnded = placed.snapshotsEnded();
        mirrorsGone = placed.mirrorsGone();
        if (placed.knownMirrors().any()) {
            keepOnly(placed);
        }
        if (!placed.ended().isEmpty()) {
            for (Shard shard : shards) {
                shard.execute(() -> shard.mirrors().dropSnapshots(placed.ended()));
            }
        }
        return Optional.of(placed);
    }

    private void keepOnly(Answer.MirrorsOn placed) {
        Set<MirrorId> keep = new HashSet<>(placed.mirrors());
        for (Shard shard : shards) {
            shard.execute(() -> {
                if (placed.knownSnapshots().any()) {
                    shard.mirrors().keepSnapshots(keep, placed);
                }
                for (MirrorId mirror : shard.mirrors().existing()) {
                    if (!keep.contains(mirror) && placed.knownMirrors().has(mirror.value())) {
                        LOG.info("dropping mirror {}: it is not placed here any more", mirror);
                        shard.mirrors().drop(mirror);
                        placements.forget(mirror);
                    }
                }
            });
        }
    }
}
