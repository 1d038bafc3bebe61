package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.ops.kubernetes.node.NvmeHost.Controller;
import io.ashlar.ops.kubernetes.publish.NvmeTarget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Attaches volumes with the kernel's NVMe over TCP driver, through several servers each. The kernel
 * fails over and reconnects without this process. It cannot follow a server to a new address, so
 * one thread repairs the paths of all volumes.
 */
public final class NvmeDisks implements Disks {

    /** The metadata group's view of a publication. */
    public interface Servers {
        /** Returns its current addresses, or empty if it has ended. */
        Optional<List<HostPort>> of(String volume, NvmeTarget target);
    }

    /** How long the kernel may take to add, resize or remove a device. */
    public static final Duration DEVICE_TIMEOUT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(NvmeDisks.class);

    private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(5);

    /** After this many checks, complete paths are compared with the servers' list too. */
    static final int CHECKS_PER_REFRESH = 24;

    private static final int LOCKS = 64;

    private final NvmeHost host;
    private final String node;
    private final NvmeNotes notes;
    private final Servers servers;
    private final NodeKey key;
    private final Duration timeout;

    /** Keep the repair thread from changing a volume's controllers while a call does. */
    private final List<Object> locks = Stream.generate(Object::new).limit(LOCKS).toList();

    /** How many paths each volume should have, as last learned from the metadata group. */
    private final Map<String, Integer> wantedPaths = new ConcurrentHashMap<>();

    private volatile boolean closed;
    private long checks;

    /** Whether the next check must read the key. */
    private volatile boolean keyDue = true;

    public NvmeDisks(
            NvmeHost host,
            String node,
            NvmeNotes notes,
            Servers servers,
            NodeKey key,
            Duration timeout) {
        this.key = key;
        this.host = host;
        this.node = node;
        this.notes = notes;
        this.servers = servers;
        this.timeout = timeout;
    }

    private Object lock(String volume) {
        return locks.get(Math.floorMod(volume.hashCode(), LOCKS));
    }

    @Override
    public Path attach(String volume, Map<String, String> context, boolean readOnly) {
        NvmeTarget target = NvmeTarget.of(context); // servers protect a read-only publication
        host.checkUsable();
        List<HostPort> addresses = addresses(volume, target);
        boolean isNew = device(target).isEmpty();
        synchronized (lock(volume)) {
            if (!notes.read(volume).equals(Optional.of(target))) {
                detach(volume);
                notes.write(volume, target); // first, so that a new process finds every controller
            }
            removeEarlierControllers(volume, target);
            List<String> failures = connect(volume, target, addresses);
            if (own(target).isEmpty()) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "cannot connect to any NVMe address of volume '%s': %s"
                                .formatted(volume, failures));
            }
        }
        await(() -> device(target).isPresent(), volume, "has no device yet");
        Path device = device(volume, target);
        if (isNew) {
            try {
                host.declareNew(device);
            } catch (IOException e) {
                LOG.warn(
                        "volume '{}': after a power cut, its first flush may fail: {}",
                        volume,
                        Reason.of(e));
            }
        }
        return device;
    }

    /**
     * The kernel makes one device of all paths to a subsystem, whatever their host NQNs. The writes
     * that wait in an earlier device would therefore use the new paths.
     */
    private void removeEarlierControllers(String volume, NvmeTarget target) {
        Supplier<List<Controller>> others =
                () ->
                        host.controllers(target.subsystem().toString()::equals).stream()
                                .filter(each -> !each.hostNqn().equals(target.hostNqn(node)))
                                .toList();
        for (Controller each : others.get()) {
            if (!NodeNqn.withoutNumber(each.hostNqn()).equals(node)) {
                throw new StorageException(
                        ErrorCode.IN_USE,
                        "this machine has connected volume '%s' as %s; run 'nvme disconnect -n %s'"
                                .formatted(volume, each.hostNqn(), target.subsystem()));
            }
            host.disconnect(each);
        }
        await(() -> others.get().isEmpty(), volume, "is still connected");
    }

    /** The controllers of a publication. */
    private List<Controller> own(NvmeTarget target) {
        return own(target, host.controllers(target.subsystem().toString()::equals));
    }

    private List<Controller> own(NvmeTarget target, List<Controller> all) {
        String subsystem = target.subsystem().toString();
        String hostNqn = target.hostNqn(node);
        return all.stream()
                .filter(each -> each.subsystem().equals(subsystem))
                .filter(each -> each.hostNqn().equals(hostNqn))
                .toList();
    }

    /** Empty also if the subsystem's device belongs to another publication. */
    private Optional<Path> device(NvmeTarget target) {
        return host.device(target.uuid()).filter(_ -> !own(target).isEmpty());
    }

    /** Prefers the current addresses, because the publish context may be days old. */
    private List<HostPort> addresses(String volume, NvmeTarget target) {
        Optional<List<HostPort>> current;
        try {
            current = servers.of(volume, target);
        } catch (StorageException e) {
            LOG.warn("volume '{}': using the published addresses: {}", volume, e.getMessage());
            return target.addresses();
        }
        return current.orElseThrow(() ->
                new StorageException(
                        ErrorCode.FENCED, "publication " + target.export() + " has ended"));
    }

    private Path device(String volume, NvmeTarget target) {
        return device(target).orElseThrow(() -> unavailable(volume, "has no device"));
    }

    /** Makes a volume's controllers match a list of servers, and returns the failed connections. */
    private List<String> connect(String volume, NvmeTarget target, List<HostPort> addresses) {
        wantedPaths.put(volume, addresses.size());
        List<HostPort> wanted = addresses.stream().flatMap(NvmeDisks::resolved).toList();
        List<Controller> kept = new ArrayList<>(own(target));
        // 1. Delete, because the kernel refuses a server's new address while the controller for
        // its old one has the same controller id. The device must keep one path.
        for (Controller each : List.copyOf(kept)) {
            boolean obsolete = !each.live() && !wanted.contains(each.address());
            boolean last =
                    each.hasNamespace()
                            && kept.stream().filter(Controller::hasNamespace).count() == 1;
            if (obsolete && !last) {
                host.disconnect(each);
                kept.remove(each);
            }
        }
        // 2. Connect.
        NvmeCredential credential = key.credential(target);
        kept.removeIf(each -> !host.has(each, credential));
        List<String> failures = new ArrayList<>();
        for (HostPort address : wanted) {
            if (kept.stream().noneMatch(each -> each.address().equals(address))) {
                try {
                    host.connect(target.subsystem(), target.hostNqn(node), address, credential);
                } catch (StorageException e) {
                    LOG.warn("volume '{}' lacks a path: {}", volume, e.getMessage());
                    failures.add(Reason.of(e));
                    keyDue = true;
                }
            }
        }
        removeReplaced(target, credential, wanted);
        return failures;
    }

    /**
     * Disconnects the controllers with an old key, because a controller cannot change its key. A
     * live and wanted one stays until its replacement works, and any other until some path with the
     * new key works.
     */
    private void removeReplaced(
            NvmeTarget target, NvmeCredential credential, List<HostPort> wanted) {
        List<Controller> all = own(target);
        List<HostPort> working =
                all.stream()
                        .filter(each ->
                                each.live() && each.hasNamespace() && host.has(each, credential))
                        .map(Controller::address)
                        .toList();
        for (Controller each : all) {
            boolean needed =
                    (each.live() && wanted.contains(each.address()))
                            ? !working.contains(each.address())
                            : working.isEmpty();
            if (!needed && !host.has(each, credential)) {
                host.disconnect(each);
            }
        }
    }

    /** The kernel accepts no names. */
    private static Stream<HostPort> resolved(HostPort address) {
        InetSocketAddress socket = address.resolve();
        if (socket.isUnresolved()) {
            LOG.warn("cannot resolve the NVMe address {}", address);
            return Stream.empty();
        }
        return Stream.of(new HostPort(socket.getAddress().getHostAddress(), address.port()));
    }

    @Override
    public Optional<Disk> find(String volume) {
        return notes.read(volume)
                .flatMap(target ->
                        device(target)
                                .map(device ->
                                        new Disk(
                                                device,
                                                target.export(),
                                                Optional.of(target.subsystem().volume().value()))));
    }

    @Override
    public boolean removesDevices() {
        return true;
    }

    @Override
    public boolean isLost(String volume) {
        return notes.read(volume).filter(each -> device(each).isEmpty()).isPresent();
    }

    @Override
    public void detach(String volume) {
        synchronized (lock(volume)) {
            notes.read(volume).ifPresent(target -> disconnect(volume, target));
            notes.delete(volume);
            wantedPaths.remove(volume);
        }
    }

    private void disconnect(String volume, NvmeTarget target) {
        own(target).forEach(host::disconnect);
        await(() -> own(target).isEmpty(), volume, "is still connected");
        logFailure("remove the keys of " + volume, () -> key.release(target));
    }

    @Override
    public void grow(String volume, long bytes) {
        NvmeTarget target =
                notes.read(volume).orElseThrow(() -> unavailable(volume, "is not attached"));
        Path device = device(volume, target);
        own(target).forEach(host::rescan);
        await(() -> host.size(device) >= bytes, volume, "does not have its new size yet");
    }

    private void await(BooleanSupplier done, String volume, String otherwise) {
        if (!Polling.until(timeout, done)) {
            throw unavailable(volume, otherwise);
        }
    }

    private static StorageException unavailable(String volume, String problem) {
        return new StorageException(ErrorCode.UNAVAILABLE, "volume '" + volume + "' " + problem);
    }

    /** Starts the thread that repairs paths until {@link #close}. */
    public NvmeDisks startRepairs() {
        Thread.ofPlatform()
                .daemon()
                .name("nvme-paths")
                .start(() -> {
                    while (!closed) {
                        logFailure("repair the NVMe paths", this::repair);
                        LockSupport.parkNanos(REPAIR_INTERVAL.toNanos());
                    }
                });
        return this;
    }

    /**
     * Checks each volume once. It asks the metadata group about those that lack a path, and rarely
     * about the others, whose servers change with a drain.
     */
    void repair() {
        if (++checks % CHECKS_PER_REFRESH == 0) {
            wantedPaths.clear();
            keyDue = true;
        }
        if (keyDue) {
            logFailure("update this node's host key", this::updateKey);
        }
        List<Controller> all = host.controllers(_ -> true);
        for (String volume : notes.volumes()) {
            logFailure(
                    "repair the NVMe paths of " + volume,
                    () -> notes.read(volume).ifPresent(each -> repair(volume, each, all)));
        }
    }

    /**
     * Marks the volumes whose controllers lack the newest key for repair. If there are none,
     * confirms the key.
     */
    private void updateKey() {
        Optional<HostKeyRow> unconfirmed = key.refresh();
        List<String> outdated = notes.volumes().stream().filter(this::lacksKey).toList();
        outdated.forEach(wantedPaths::remove);
        if (outdated.isEmpty()) {
            unconfirmed.ifPresent(key::confirm);
            keyDue = false;
        }
    }

    private boolean lacksKey(String volume) {
        synchronized (lock(volume)) {
            return notes.read(volume)
                    .filter(target -> {
                        NvmeCredential credential = key.credential(target);
                        return own(target).stream().anyMatch(each -> !host.has(each, credential));
                    })
                    .isPresent();
        }
    }

    private static void logFailure(String action, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.warn("cannot {}: {}", action, Reason.of(e));
        }
    }

    private void repair(String volume, NvmeTarget target, List<Controller> all) {
        List<Controller> controllers = own(target, all);
        boolean complete =
                controllers.stream().allMatch(Controller::live)
                        && controllers.size()
                                >= wantedPaths.getOrDefault(volume, Integer.MAX_VALUE);
        // Without controllers the device is gone, and a new one would not help its users.
        if (controllers.isEmpty() || complete) {
            return;
        }
        Optional<List<HostPort>> addresses = servers.of(volume, target);
        synchronized (lock(volume)) {
            if (!notes.read(volume).equals(Optional.of(target)) || own(target).isEmpty()) {
                return;
            }
            if (addresses.isPresent()) {
                if (!controllers.stream().allMatch(Controller::live)) {
                    keyDue = true; // it may have been revoked
                }
                connect(volume, target, addresses.get());
            } else {
                // Some kernels retry a refused path, and its requests would wait.
                LOG.warn("volume '{}' is no longer published to this node; disconnecting", volume);
                disconnect(volume, target);
            }
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
