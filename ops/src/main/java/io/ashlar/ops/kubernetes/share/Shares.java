package io.ashlar.ops.kubernetes.share;

import csi.v1.Csi.VolumeCapability.MountVolume;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Publications;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.LostNode;
import io.ashlar.ops.kubernetes.nfs.MountOptions;
import io.ashlar.ops.kubernetes.nfs.NfsServer;
import io.ashlar.ops.kubernetes.nfs.Share;
import io.ashlar.ops.kubernetes.service.ProblemReports;
import io.ashlar.ops.kubernetes.service.Sharing;
import io.grpc.Status;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Starts a volume's NFS server for its first node, and removes it after its last. No call waits for
 * a server to start or stop, because that needs the attacher, which made the call.
 */
public final class Shares implements Sharing {

    private static final Logger LOG = LoggerFactory.getLogger(Shares.class);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(15);
    private static final Duration CHANGE_INTERVAL = Duration.ofSeconds(1);

    private final MetadataClient metadata;
    private final ShareStore store;
    private final ServerObjects servers;
    private final ServerHealth health;
    private final ProblemReports reports;
    private final boolean trustedNetwork;
    private final InstantSource clock;
    private final VolumeLocks locks = new VolumeLocks();

    /** The volumes whose servers are being removed, or may not have their latest clients yet. */
    private final Set<String> changing = ConcurrentHashMap.newKeySet();

    /** The volumes for which {@link #unlessShared} is in progress. */
    private final Set<String> beingPublished = ConcurrentHashMap.newKeySet();

    /**
     * Without {@code trustedNetwork}, no further node gets a share. The servers that run are kept
     * until their last clients have left.
     */
    public Shares(
            MetadataClient metadata,
            ShareStore store,
            ObjectNode podTemplate,
            boolean trustedNetwork,
            InstantSource clock) {
        this.metadata = metadata;
        this.store = store;
        this.servers = new ServerObjects(store, podTemplate);
        this.health = new ServerHealth(metadata, store, clock);
        this.reports = new ProblemReports(metadata);
        this.trustedNetwork = trustedNetwork;
        this.clock = clock;
    }

    @Override
    public Optional<String> mountProblem(MountVolume mount) {
        if (!trustedNetwork) {
            return Optional.of(
                    "a ReadWriteMany file system uses NFS without authentication, so a pod that can pose as a node could read it: if you accept that, set the chart's value share.trustedNetwork=true, or --trusted-network. Otherwise use volumeMode Block");
        }
        return mount.getFsType().equals("xfs")
                ? Optional.of(
                        "a ReadWriteMany file system must be ext4, because the NFS file handles of xfs would not survive a failover")
                : MountOptions.problem(mount.getMountFlagsList());
    }

    @Override
    public Map<String, String> publish(
            String volume, String node, String nodeId, MountVolume mount, boolean readOnly) {
        long bytes = metadata.volume(volume).volume().sizeBytes();
        return locks.locked(
                volume,
                () -> {
                    Optional<ShareStore.Stored> old = store.read(volume);
                    if (old.isPresent() && old.get().share().isUnused()) {
                        if (!servers.delete(volume)) {
                            throw stillStopping(volume);
                        }
                        old = Optional.empty();
                    }
                    Share before =
                            old.map(ShareStore.Stored::share)
                                    .orElseGet(() -> newShare(volume, mount));
                    Share next = admit(before, node, nodeId, readOnly);
                    Share share =
                            servers.create(
                                    old.isPresent()
                                            ? store.replace(old.get(), next)
                                            : store.create(next),
                                    bytes);
                    if (old.isPresent()) {
                        changing.add(volume);
                    }
                    return Map.of(NfsServer.ADDRESS, share.address());
                });
    }

    /** The server would move the files away under a pod that has mounted the volume directly. */
    private Share newShare(String volume, MountVolume mount) {
        if (beingPublished.contains(volume)) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "volume '%s' cannot be shared while it is being published for direct use"
                            .formatted(volume));
        }
        List<String> users =
                metadata.volume(volume).volume().publications().rows().stream()
                        .map(Publications.Publication::node)
                        .toList();
        if (!users.isEmpty()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "volume '%s' cannot be shared while it is published to %s"
                            .formatted(volume, users));
        }
        return Share.of(volume, clock.millis(), MountOptions.ofServer(mount.getMountFlagsList()));
    }

    @Override
    public <T> T unlessShared(String volume, Supplier<T> publish) {
        beingPublished.add(volume);
        try {
            if (locks.locked(volume, () -> store.find(volume)).isPresent()) {
                throw new CallFailure(
                        Status.FAILED_PRECONDITION,
                        "volume '%s' has an NFS server, so it can be used only as ReadWriteMany"
                                .formatted(volume));
            }
            return publish.get();
        } finally {
            beingPublished.remove(volume);
        }
    }

    private Share admit(Share share, String node, String nodeId, boolean readOnly) {
        Share.Client known = share.clients().get(node);
        if (known != null) {
            if (known.readOnly() != readOnly) {
                throw new StorageException(
                        ErrorCode.ALREADY_EXISTS,
                        "volume '%s' is published to '%s' with other access"
                                .formatted(share.volume(), node));
            }
            return withCurrentAddresses(share, node, known);
        }
        LostNode.requirePresent(store.api(), node);
        List<String> addresses = addresses(node);
        if (addresses.isEmpty()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the addresses of node '%s' are unknown: its node plugin has sent no heartbeat to the metadata group"
                            .formatted(node));
        }
        return share.with(node, nodeId, readOnly, addresses);
    }

    /** The addresses from which a node may reach a server; empty if its own are unknown. */
    private List<String> addresses(String node) {
        List<String> own =
                metadata.ask(new Query.ShowNode(node, List.of()), Answer.NodeState.class)
                        .addresses();
        if (own.isEmpty()) {
            return own;
        }
        Stream<String> joined =
                store.api().get(Kind.NODE.named("", node)).stream()
                        .flatMap(object -> OvnJoinAddresses.of(object, own).stream());
        return Stream.concat(own.stream(), joined).toList();
    }

    /** A new leader knows no addresses until the next heartbeat. */
    private Share withCurrentAddresses(Share share, String node, Share.Client known) {
        List<String> addresses = addresses(node);
        return addresses.isEmpty()
                ? share
                : share.with(node, known.nodeId(), known.readOnly(), addresses);
    }

    @Override
    public boolean unpublish(String volume, Optional<String> node) {
        changing.add(volume);
        boolean shared = store.revoke(volume, (name, _) -> node.orElse(name).equals(name));
        changing.add(volume); // a check may have run just before the change
        return shared;
    }

    @Override
    public void grow(String volume, long bytes) {
        if (!locks.locked(volume, () -> servers.grow(volume, bytes))) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "volume '%s' has grown, and its file system has not yet: see the claim %s"
                            .formatted(volume, store.ref(Kind.CLAIM, volume)));
        }
    }

    @Override
    public void remove(String volume) {
        boolean gone =
                locks.locked(
                        volume,
                        () -> {
                            Optional<ShareStore.Stored> share = store.read(volume);
                            share.ifPresent(this::makeUnused);
                            return (share.isEmpty()
                                            && store.api()
                                                    .get(store.ref(Kind.PERSISTENT_VOLUME, volume))
                                                    .isEmpty())
                                    || servers.delete(volume);
                        });
        if (!gone) {
            throw stillStopping(volume);
        }
    }

    /** A node that may never return does not prevent the deletion of a volume. */
    private void makeUnused(ShareStore.Stored stored) {
        Share share = stored.share();
        if (!share.clients().isEmpty()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "volume '%s' is shared with %s"
                            .formatted(share.volume(), share.clients().keySet()));
        }
        store.replace(stored, share.withLostNodes(List.of()));
    }

    private StorageException stillStopping(String volume) {
        changing.add(volume);
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "the NFS server %s of volume '%s' is still stopping"
                        .formatted(store.ref(Kind.POD, volume), volume));
    }

    /** Checks the shares until the thread is interrupted. */
    public void repeat() {
        try {
            while (true) {
                checkAll();
                long begun = System.nanoTime();
                while (System.nanoTime() - begun < CHECK_INTERVAL.toNanos()) {
                    Thread.sleep(CHANGE_INTERVAL);
                    List.copyOf(changing).forEach(volume -> attempt(() -> advance(volume)));
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Finishes interrupted calls, restores deleted objects, and follows the nodes' addresses. */
    void checkAll() {
        changing.clear(); // a server that never starts must not be polled every second
        attempt(() -> {
            Set<String> shared = new HashSet<>();
            for (ObjectNode configMap : store.configMaps()) {
                attempt(() -> {
                    Share share = ShareStore.Stored.of(configMap).share();
                    shared.add(share.volume());
                    attempt(() -> health.check(share));
                    check(share.volume());
                });
            }
            reports.send(health.retain(shared));
        });
    }

    private void check(String volume) {
        boolean changed =
                locks.locked(volume, () -> store.read(volume).map(this::repair).orElse(false));
        if (changed) {
            advance(volume);
        }
    }

    /** Returns whether the server has to be removed or updated. */
    private boolean repair(ShareStore.Stored stored) {
        Share share = stored.share();
        share = share.withLostNodes(share.lostNodes().stream().filter(store::isLost).toList());
        if (share.isUnused()) {
            store.replace(stored, share);
            return true;
        }
        for (Map.Entry<String, Share.Client> client : stored.share().clients().entrySet()) {
            share = withCurrentAddresses(share, client.getKey(), client.getValue());
        }
        servers.create(
                store.replace(stored, share), metadata.volume(share.volume()).volume().sizeBytes());
        return share.version() != stored.share().version();
    }

    private void advance(String volume) {
        changing.remove(volume);
        if (!locks.locked(volume, () -> store.find(volume).map(this::isSettled).orElse(true))) {
            changing.add(volume);
        }
    }

    private boolean isSettled(Share share) {
        if (share.isUnused()) {
            return servers.delete(share.volume());
        }
        boolean enforced = store.isEnforced(share);
        if (!enforced) {
            store.sync(share.volume());
        }
        return enforced;
    }

    private static void attempt(Runnable step) {
        try {
            step.run();
        } catch (StorageException e) {
            LOG.warn("the periodic check of shares failed: {}", e.getMessage());
        } catch (RuntimeException e) { // the periodic task must go on
            LOG.error("the periodic check of shares failed", e);
        }
    }
}
