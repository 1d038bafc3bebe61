package io.ashlar.common.config;

import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The current machines of a cluster with the built-in authority. A certificate of that authority is
 * accepted only while its key is listed. The mapping tables hold the list, and each TLS directory
 * has a copy.
 *
 * @param version rises with each change
 * @param authority the fingerprint of the cluster CA's key
 * @param lifetimeMillis how long a machine's certificate is valid
 */
public record MachineList(
        long version, String authority, long lifetimeMillis, List<Machine> machines) {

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
                file.all("machine").map(Machine::parse).toList());
    }

    /** Returns the content of the file. The version is last, so a partial copy is refused. */
    public String text() {
        return AgentFile.HEADING
                + AgentFile.line("authority", authority)
                + AgentFile.line("lifetime-millis", lifetimeMillis)
                + machines.stream()
                        .map(one -> AgentFile.line("machine", one.text()))
                        .collect(Collectors.joining())
                + AgentFile.line("version", version);
    }

    public Optional<Machine> named(String name) {
        return machines.stream().filter(one -> one.name().equals(name)).findFirst();
    }

    public Optional<Machine> withKey(PublicKey key) {
        return withFingerprint(Machine.fingerprint(key));
    }

    public Optional<Machine> withFingerprint(String key) {
        return machines.stream().filter(one -> one.key().equals(key)).findFirst();
    }

    public List<Machine> members() {
        return machines.stream().filter(Machine::isMember).toList();
    }

    /** Returns the part that a machine is told. A host does not learn of other hosts. */
    public MachineList visibleTo(Machine machine) {
        return new MachineList(
                version,
                authority,
                lifetimeMillis,
                machines.stream()
                        .filter(one ->
                                machine.isMember()
                                        || one.isMember()
                                        || one.key().equals(machine.key()))
                        .toList());
    }

    /** Returns the next version: without the machine of this name, and with the added ones. */
    public MachineList replacing(String name, List<Machine> added) {
        return new MachineList(
                version + 1,
                authority,
                lifetimeMillis,
                Stream.concat(
                                machines.stream().filter(one -> !one.name().equals(name)),
                                added.stream())
                        .toList());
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
