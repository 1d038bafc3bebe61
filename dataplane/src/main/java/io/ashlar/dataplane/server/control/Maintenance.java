package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.lease.VolumeHost;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic maintenance of a storage server: reports failed devices, refreshes addresses, and
 * takes over volumes that need a coordinator. {@link PeriodicTasks} runs each job on its own
 * thread.
 */
public final class Maintenance {

    private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);

    private final Notices notices;
    private final Notices.Topic servers;
    private final ServerId self;
    private final MetadataClient client;
    private final List<Shard> shards;
    private final Placements placements;
    private final AddressBook addresses;
    private final List<LogStore> devices;
    private final Set<DeviceId> reported = new HashSet<>();
    private volatile Set<DeviceId> slow = Set.of();

    public Maintenance(
            ServerId self,
            MetadataClient client,
            List<Shard> shards,
            Placements placements,
            AddressBook addresses,
            List<LogStore> devices,
            Notices notices) {
        this.notices = notices;
        this.servers = notices.topic(Notice::servers);
        this.self = self;
        this.client = client;
        this.shards = shards;
        this.placements = placements;
        this.addresses = addresses;
        this.devices = devices;
    }

    /** Reports failed devices to the metadata group, which then places no mirrors on them. */
    public void reportFailedDevices() {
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
     * Refreshes the addresses of the other servers, and what coordinators avoid, if they may have
     * changed.
     */
    public void readAddresses() {
        servers.ifChanged(this::listServers);
    }

    /** Returns the cluster's slow devices, as last read. Thread-safe. */
    public Set<DeviceId> slowDevices() {
        return slow;
    }

    /** Returns whether {@link #readAddresses} would send a query. Call on the same thread. */
    public boolean lacksAddresses() {
        return servers.changed();
    }

    private boolean listServers() {
        if (client.ask(new Query.ListServers()) instanceof Answer.Servers found) {
            addresses.update(found.servers());
            slow = DeviceRow.slowIds(found.devices());
            Set<ServerId> alive =
                    found.servers().stream()
                            .filter(ServerRow::alive)
                            .map(ServerRow::id)
                            .collect(Collectors.toSet());
            Set<ServerId> inMaintenance =
                    found.servers().stream()
                            .filter(ServerRow::inMaintenance)
                            .map(ServerRow::id)
                            .collect(Collectors.toSet());
            Avoided avoided = client.ask(new Query.ShowAvoided(), Answer.Avoidance.class).avoided();
            for (Shard shard : shards) {
                shard.execute(() -> {
                    shard.liveness().slowDevices(slow);
                    shard.liveness().maintenance(inMaintenance);
                    shard.liveness().judged(avoided, alive);
                });
            }
            return true;
        }
        return false;
    }

    /** Takes over volumes that have no coordinator but need one to resync or move mirrors. */
    public void takeOverUncoordinated() {
        if (notices.work()
                && client.ask(new Query.ListNeglected(self)) instanceof Answer.Volumes found) {
            found.volumes().forEach(volume -> withHost(volume.id(), (host, _) -> host.care()));
        }
    }

    /** Takes over volumes whose leases this process holds without knowing it. */
    public void takeOverUnusedLeases() {
        if (client.ask(new Query.ListUnusedLeases(self)) instanceof Answer.Volumes found) {
            for (VolumeRow volume : found.volumes()) {
                withHost(volume.id(), (host, _) -> host.leaseFound(volume.lease().epoch()));
            }
        }
    }

    /**
     * Passes changes in the mapping tables, such as planned moves and operator overrides, to the
     * running coordinators.
     */
    public void followPlans() {
        Set<VolumeId> unsettled = new LinkedHashSet<>();
        for (Shard shard : shards) {
            unsettled.addAll(shard.call(shard.leases()::unsettled));
        }
        if (notices.work()
                && client.ask(new Query.ListReplanned(self)) instanceof Answer.Volumes found) {
            found.volumes().forEach(volume -> unsettled.add(volume.id()));
        }
        unsettled.forEach(id -> withHost(id, VolumeHost::replanned));
    }

    /** Reads a volume's rows, and runs the action on its event loop if the volume exists. */
    private void withHost(VolumeId id, BiConsumer<VolumeHost, VolumeView> action) {
        Answer answer = client.ask(new Query.ReadVolume(id));
        if (answer instanceof Answer.Volume shown) {
            Shard shard = placements.of(id);
            shard.execute(() -> action.accept(shard.volume(shown.view()), shown.view()));
        } else {
            DeletedVolumes.removeIfMissing(placements, id, answer);
        }
    }
}
