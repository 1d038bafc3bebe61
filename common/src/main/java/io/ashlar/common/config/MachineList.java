package io.ashlar.common.config;

import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The current machines of a cluster with the built-in authority. A certificate of that authority is
 * accepted only while its key is listed. The mapping tables hold the list, and each TLS directory
 * has a copy.
 *
 * @param version rises with each change
 * @param authority identifies the cluster: the fingerprint of its first cluster CA's key
 * @param lifetimeMillis how long a machine's certificate is valid
 * @param keys the keys whose replacement has ever begun
 */
public record MachineList(
        long version,
        String authority,
        long lifetimeMillis,
        List<Machine> machines,
        List<KeyState> keys) {

    /** The name of the list's file in the TLS directory. */
    public static final String FILE = "machines";

    /** Bounds the size of a log entry, which holds the whole list. */
    public static final int MAX_MACHINES = 500;

    /** The size to which the metadata group of the members grows by itself. */
    public static final int METADATA_PEERS = 3;

    public static final Duration DEFAULT_LIFETIME = Duration.ofDays(90);

    /** Checks the lifetime, and sorts the machines by name. */
    public MachineList {
        if (lifetimeMillis < Duration.ofMinutes(2).toMillis()
                || lifetimeMillis > Duration.ofDays(365).toMillis()) {
            throw new IllegalArgumentException(
                    "the lifetime of certificates must be from 2min to 365d");
        }
        machines = machines.stream().sorted(Comparator.comparing(Machine::name)).toList();
        keys = keys.stream().sorted(Comparator.comparing(KeyState::name)).toList();
    }

    /** Creates a list in which no key was replaced. */
    public MachineList(
            long version, String authority, long lifetimeMillis, List<Machine> machines) {
        this(version, authority, lifetimeMillis, machines, List.of());
    }

    /** Reads the list of a TLS directory if it has one, or throws {@code INVALID}. */
    public static Optional<MachineList> in(Path directory) {
        return AgentFile.read(directory.resolve(FILE), MachineList::parse);
    }

    /** The inverse of {@link #text}. */
    public static MachineList parse(List<String> lines) {
        AgentFile file = new AgentFile(lines);
        return new MachineList(
                Long.parseLong(file.one("version")),
                file.one("authority"),
                Long.parseLong(file.one("lifetime-millis")),
                file.all("machine").map(Machine::parse).toList(),
                file.all("key").map(KeyState::parse).toList());
    }

    /** Returns the content of the file. The version is last, so a partial copy is refused. */
    public String text() {
        return AgentFile.HEADING
                + AgentFile.line("authority", authority)
                + AgentFile.line("lifetime-millis", lifetimeMillis)
                + machines.stream()
                        .map(one -> AgentFile.line("machine", one.text()))
                        .collect(Collectors.joining())
                + keys.stream()
                        .map(one -> AgentFile.line("key", one.text()))
                        .collect(Collectors.joining())
                + AgentFile.line("version", version);
    }

    public Optional<Machine> named(String name) {
        return machines.stream().filter(one -> one.name().equals(name)).findFirst();
    }

    public Optional<Machine> withKey(PublicKey key) {
        return withFingerprint(Machine.fingerprint(key));
    }

    /** Returns the machine that may use a key. While its key is being replaced, it has several. */
    public Optional<Machine> withFingerprint(String key) {
        return machines.stream()
                .filter(one -> one.key().equals(key))
                .findFirst()
                .or(() ->
                        keys.stream()
                                .filter(state -> state.accepted().contains(key))
                                .flatMap(state ->
                                        machines.stream()
                                                .filter(one -> one.key().equals(state.current())))
                                .findFirst());
    }

    /** Returns the fingerprints of the keys that a machine may use. */
    public List<String> keysOf(Machine machine) {
        return key(KeyState.nameOf(machine))
                .map(KeyState::accepted)
                .filter(all -> all.contains(machine.key()))
                .orElse(List.of(machine.key()));
    }

    public Optional<KeyState> key(String name) {
        return keys.stream().filter(one -> one.name().equals(name)).findFirst();
    }

    public List<Machine> members() {
        return machines.stream().filter(Machine::isMember).toList();
    }

    /**
     * Returns the part that a machine is told. A host does not learn of other hosts. Its key may
     * have been replaced since its request was authenticated.
     */
    public MachineList visibleTo(Machine machine) {
        return with(
                version,
                machines.stream()
                        .filter(one ->
                                machine.isMember()
                                        || one.isMember()
                                        || one.name().equals(machine.name()))
                        .toList());
    }

    /** Returns the next version: without the machine of this name, and with the added ones. */
    public MachineList replacing(String name, List<Machine> added) {
        MachineList next =
                with(
                        version + 1,
                        Stream.concat(
                                        machines.stream().filter(one -> !one.name().equals(name)),
                                        added.stream())
                                .toList());
        if (members().stream().allMatch(member -> next.withFingerprint(member.key()).isPresent())) {
            return next;
        }
        // The member that leaves has the announced keys too, so their replacement must begin again.
        return new MachineList(
                next.version,
                authority,
                lifetimeMillis,
                next.machines,
                next.keys.stream()
                        .map(key ->
                                KeyState.SHARED.contains(key.name())
                                        ? new KeyState(
                                                key.name(),
                                                key.current(),
                                                Optional.empty(),
                                                key.previous())
                                        : key)
                        .toList());
    }

    /** Drops the keys of other machines than these. */
    private MachineList with(long number, List<Machine> kept) {
        return new MachineList(
                number,
                authority,
                lifetimeMillis,
                kept,
                keys.stream()
                        .filter(state ->
                                KeyState.SHARED.contains(state.name())
                                        || kept.stream()
                                                .anyMatch(one ->
                                                        isOf(state, one)
                                                                && one.key()
                                                                        .equals(state.current())))
                        .toList());
    }

    private static boolean isOf(KeyState state, Machine machine) {
        return state.name().equals(KeyState.nameOf(machine));
    }

    /** Returns the next version, in which these keys have these states. */
    public MachineList withKeys(List<KeyState> changed) {
        Map<String, KeyState> all = new HashMap<>();
        Stream.concat(keys.stream(), changed.stream())
                .forEach(state -> all.put(state.name(), state));
        return new MachineList(
                version + 1,
                authority,
                lifetimeMillis,
                machines.stream()
                        .map(one ->
                                changed.stream()
                                        .filter(state -> isOf(state, one))
                                        .findFirst()
                                        .map(state -> one.withKey(state.current()))
                                        .orElse(one))
                        .toList(),
                List.copyOf(all.values()));
    }

    /** Whether a certificate that expires at this time has used a third of its lifetime. */
    public boolean renewalDue(long expiryMillis, long nowMillis) {
        return expiryMillis - nowMillis < lifetimeMillis * 2 / 3;
    }

    /** Whether it has used two thirds, which shows that renewal does not work. */
    public boolean renewalOverdue(long expiryMillis, long nowMillis) {
        return expiryMillis - nowMillis < lifetimeMillis / 3;
    }
}
