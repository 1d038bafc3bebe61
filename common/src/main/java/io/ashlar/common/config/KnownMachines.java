package io.ashlar.common.config;

import io.ashlar.common.error.StorageException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A process's view of the list of machines in its TLS directory. Thread-safe. */
final class KnownMachines {

    private final Path directory;
    private final FileWatch watch;
    private final List<Runnable> actions = new CopyOnWriteArrayList<>();
    private volatile MachineList list;

    /**
     * The machine that had each key that this process has seen, as it was last listed. Guarded by
     * the watch.
     */
    private final Map<String, Machine> seen = new HashMap<>();

    /** The present machine of each of those keys; empty if it is no longer listed in its role. */
    private volatile Map<String, Optional<Machine>> owners = Map.of();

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
        list.machines().forEach(one -> list.keysOf(one).forEach(key -> seen.putIfAbsent(key, one)));
        Map<String, Optional<Machine>> found = new HashMap<>();
        seen.forEach((key, owner) ->
                found.put(
                        key,
                        list.keysOf(owner).stream()
                                .flatMap(own -> next.withFingerprint(own).stream())
                                .filter(one -> one.role() == owner.role())
                                .findFirst()));
        found.forEach((key, owner) -> owner.ifPresent(one -> seen.put(key, one)));
        // Before the list, so that a removed key never looks like one of an outside authority.
        owners = Map.copyOf(found);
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

    /** A replaced key is not revoked, so its open connections last until its machine is removed. */
    boolean revoked(PublicKey key) {
        return !owners.isEmpty()
                && Optional.<Machine>empty().equals(owners.get(Machine.fingerprint(key)));
    }

    /** Returns the machine that has a key, or has replaced it since this process started. */
    Optional<Machine> owner(PublicKey key) {
        return list.withKey(key)
                .or(() -> owners.getOrDefault(Machine.fingerprint(key), Optional.empty()));
    }
}
