package io.ashlar.ops.machine.setup;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.ops.authority.Enrolment;
import io.ashlar.ops.authority.JoinToken;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.machine.LastCopies;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The checks that a member's agent makes for a machine with a valid token. They come before the
 * enrolment, so a failure neither uses the token up nor revokes the machine that is to be replaced.
 *
 * @param listening the addresses that the members must reach on the new machine
 * @param kept the devices that a replacement takes over with their data
 */
public record JoinCheck(
        String name,
        List<HostPort> listening,
        boolean replaces,
        Set<DeviceId> kept,
        boolean acceptsLoss) {

    public static final String PATH = "/join-check";

    private static final int MAX_ITEMS = 256;

    /**
     * What the cluster has answered.
     *
     * @param revoke the machine that the enrolment must revoke
     * @param finalized whether the cluster can no longer be rolled back to 0.3.0
     */
    record Reply(Optional<String> revoke, boolean finalized) {}

    /** Asks the cluster, and then connects to the addresses that the answering member reaches. */
    Reply run(JoinToken token) {
        Map<String, String> reply =
                Enrolment.ask(
                        token,
                        PATH,
                        Map.of(
                                "name",
                                name,
                                "listening",
                                text(listening),
                                "replaces",
                                String.valueOf(replaces),
                                "kept",
                                text(kept),
                                "acceptsLoss",
                                String.valueOf(acceptsLoss)));
        requireOpen("this machine", items(reply, "open").map(HostPort::parse).toList());
        return new Reply(
                Optional.of(name)
                        .filter(_ -> replaces && !Boolean.parseBoolean(reply.get("revoked"))),
                Boolean.parseBoolean(reply.get("finalized")));
    }

    /**
     * Answers {@link #run} on the member of this name. A host's token learns only the NBD
     * addresses.
     */
    public static Map<String, String> answer(
            MetadataClient metadata, String member, Machine.Role role, Map<String, String> fields) {
        Answer.Servers known = metadata.listServers();
        List<ServerRow> alive = known.servers().stream().filter(ServerRow::alive).toList();
        List<HostPort> needed = new ArrayList<>(alive.stream().map(ServerRow::nbdAddress).toList());
        boolean revoked = false;
        if (role == Machine.Role.MEMBER) {
            JoinCheck check = parse(fields);
            check.checkServer(metadata, known);
            MachineList machines = Machines.read(metadata).list().orElseThrow();
            check.checkAddress(machines);
            GroupPeers group = GroupPeers.read(metadata);
            if (check.replaces) {
                group.requireStopped(check.name, machines.members(), check.listening);
            }
            revoked =
                    known.server(new ServerId(check.name)).isPresent()
                            && machines.named(check.name).isEmpty();
            requireOpen("machine '" + member + "'", check.listening);
            alive.forEach(row -> needed.add(row.peerAddress()));
            needed.addAll(group.addresses());
        }
        int level = metadata.ask(new Query.ShowVersions(), Answer.Versions.class).clusterLevel();
        return Map.of(
                "finalized",
                String.valueOf(level >= ClusterVersion.V0_4_0.level()),
                "open",
                text(PortProbe.listening(needed)),
                "revoked",
                String.valueOf(revoked));
    }

    private static JoinCheck parse(Map<String, String> fields) {
        try {
            return new JoinCheck(
                    new ServerId(fields.getOrDefault("name", "")).name(),
                    items(fields, "listening").map(HostPort::parse).toList(),
                    Boolean.parseBoolean(fields.get("replaces")),
                    items(fields, "kept")
                            .map(id -> new DeviceId(UUID.fromString(id)))
                            .collect(Collectors.toSet()),
                    Boolean.parseBoolean(fields.get("acceptsLoss")));
        } catch (IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.INVALID, "malformed request: " + e.getMessage(), e);
        }
    }

    /** Two members with one address would share a metadata peer. */
    private void checkAddress(MachineList machines) {
        for (Machine other : machines.members()) {
            if (!other.name().equals(name)
                    && other.agent().filter(listening::contains).isPresent()) {
                throw new StorageException(
                        ErrorCode.ALREADY_EXISTS,
                        "this address belongs to machine '%s': take its place with --replace %s, or remove it first"
                                .formatted(other.name(), other.name()));
            }
        }
    }

    private void checkServer(MetadataClient metadata, Answer.Servers known) {
        ServerId server = new ServerId(name);
        if (listening.stream().anyMatch(HostPort::isLoopback)
                && known.servers().stream().anyMatch(row -> !row.peerAddress().isLoopback())) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the other machines cannot reach a loopback address: give another --address");
        }
        if (!replaces) {
            if (known.server(server).isPresent()) {
                throw new StorageException(
                        ErrorCode.ALREADY_EXISTS,
                        "the cluster has a server '%s': give another --name, or take its place with --replace %s"
                                .formatted(name, name));
            }
            return;
        }
        if (known.isAlive(server)) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "machine '%s' is alive, and only a dead one can be replaced".formatted(name));
        }
        if (!known.devicesOf(server).stream().map(DeviceRow::id).toList().containsAll(kept)) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "a --device holds data of a server other than '%s': give only its disks, or empty directories"
                            .formatted(name));
        }
        List<String> volumes = acceptsLoss ? List.of() : LastCopies.find(metadata, server, kept);
        if (!volumes.isEmpty()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "machine '%s' may have the last current copy of the volumes %s: bring it back, give its disks with --device, or add --accept-loss"
                            .formatted(name, text(volumes)));
        }
    }

    private static void requireOpen(String from, List<HostPort> addresses) {
        List<HostPort> blocked = PortProbe.blocked(addresses);
        if (!blocked.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s cannot connect to %s: allow that in the firewalls, and repeat this command with the same token"
                            .formatted(from, text(blocked)));
        }
    }

    private static String text(Collection<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    private static Stream<String> items(Map<String, String> fields, String key) {
        return Stream.of(fields.getOrDefault(key, "").split(", ", -1))
                .filter(item -> !item.isEmpty())
                .limit(MAX_ITEMS);
    }
}
