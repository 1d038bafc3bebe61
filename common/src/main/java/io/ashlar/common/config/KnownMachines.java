package io.ashlar.common.config;

import io.ashlar.common.error.StorageException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** A process's view of the list of machines in its TLS directory. Thread-safe. */
final class KnownMachines {

    private final Path directory;
    private final FileWatch watch;
    private final List<Runnable> actions = new CopyOnWriteArrayList<>();
    private volatile MachineList list;

    /** The first role of each key that this process has seen. Guarded by the watch. */
    private final Map<String, Machine.Role> seen = new HashMap<>();

    /** The keys that no longer have that role. */
    private volatile Set<String> revoked = Set.of();

    KnownMachines(Path directory) {
        this.directory = directory;
        this.watch = new FileWatch(List.of(directory.resolve(MachineList.FILE)));
        this.list = read();
    }

    private MachineList read() {
        return MachineList.in(directory)
                .orElseThrow(() ->
                        StorageException.invalid(
                                directory.resolve(MachineList.FILE)
                                        + " does not exist, but a certificate of the built-in authority needs it: copy it from a member of the cluster"));
    }

    MachineList list() {
        return list;
    }

    void onChange(Runnable action) {
        actions.add(action);
    }

    void poll() {
        watch.poll(this::readAgain);
    }

    private String readAgain() {
        MachineList next = read();
        if (next.version() < list.version() && next.authority().equals(list.authority())) {
            throw StorageException.invalid(
                    directory.resolve(MachineList.FILE) + " is older than the list in use");
        }
        list.machines().forEach(one -> seen.putIfAbsent(one.key(), one.role()));
        Map<String, Machine.Role> gone = new HashMap<>(seen);
        next.machines().forEach(one -> gone.remove(one.key(), one.role()));
        // Before the list, so that a removed key never looks like one of an outside authority.
        revoked = Set.copyOf(gone.keySet());
        list = next;
        actions.forEach(Runnable::run);
        return "version %s of the list of machines".formatted(next.version());
    }

    /**
     * Checks the file for an unknown key, so that a machine can connect as soon as it has joined.
     */
    boolean has(PublicKey key, Machine.Role role) {
        if (list.withKey(key).isEmpty()) {
            poll();
        }
        return list.withKey(key).filter(one -> one.role() == role).isPresent();
    }

    boolean revoked(PublicKey key) {
        return !revoked.isEmpty() && revoked.contains(Machine.fingerprint(key));
    }
}
