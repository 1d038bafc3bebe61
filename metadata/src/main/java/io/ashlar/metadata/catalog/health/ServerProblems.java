package io.ashlar.metadata.catalog.health;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MachineRule;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Describes the full and the hung devices, and the metadata peers that are down or too few. */
final class ServerProblems {

    /** The most devices whose largest users are named. Finding them reads all their mirrors. */
    private static final int MAX_WITH_USERS = 10;

    private ServerProblems() {}

    /** {@code users} names what takes the space of a device. */
    static List<Problem> find(Health health, Function<DeviceId, String> users) {
        List<Problem> problems = new ArrayList<>();
        for (DeviceRow device : health.tables.devices().rows()) {
            if (health.states.hung().contains(device.id())) {
                problems.add(hung(device));
            } else if (!health.missingDevices().contains(device.id())
                    && health.space.on(device.id()) == Verdict.NO) {
                problems.add(
                        hasFullFileSystem(health, device)
                                ? fullFileSystem(device)
                                : full(
                                        device,
                                        problems.size() < MAX_WITH_USERS
                                                ? users.apply(device.id())
                                                : ""));
            }
        }
        health.peersDown.stream()
                .sorted()
                .forEach(peer -> problems.add(down(peer, health.machines.sparePeers())));
        return problems;
    }

    private static Problem hung(DeviceRow device) {
        return ProblemKind.DEVICE_HUNG.of(
                device.server().name(),
                "device %s of server '%s' has stopped completing requests: check its disk, and stop the server if the disk does not recover"
                        .formatted(device.path(), device.server()));
    }

    private static Problem full(DeviceRow device, String users) {
        return ProblemKind.DEVICE_FULL
                .of(
                        device.server() + ":" + device.path(),
                        "device %s of server '%s' is full, so writes to the volumes with a mirror on it fail: add a device, trim volumes, delete snapshots, or delete and purge volumes%s"
                                .formatted(
                                        device.path(),
                                        device.server(),
                                        users.isEmpty() ? "" : "; " + users))
                .withDetail(users);
    }

    private static boolean hasFullFileSystem(Health health, DeviceRow device) {
        return health.leader
                .report(device.server())
                .load()
                .demand()
                .fileSystemFull()
                .contains(device.id());
    }

    private static Problem fullFileSystem(DeviceRow device) {
        return ProblemKind.DEVICE_FULL.of(
                device.server() + ":" + device.path(),
                "device %s of server '%s' is full, so writes fail for its volumes that lack two other copies: other files have filled its file system before the device reached its size of %s; remove those files, or enlarge the file system"
                        .formatted(
                                device.path(),
                                device.server(),
                                new ByteSize(device.capacityBytes())));
    }

    private static Problem down(String peer, int spare) {
        int at = peer.lastIndexOf('@');
        return ProblemKind.PEER_DOWN.of(
                at < 0 ? peer : peer.substring(0, at),
                "metadata peer %s does not answer the leader%s: start it again"
                        .formatted(
                                peer,
                                spare == 0
                                        ? ", and the group loses its quorum if one more fails"
                                        : ""));
    }

    /** Warns while a cluster of joined machines would not survive the loss of a metadata peer. */
    static List<Problem> ofRedundancy(TablesView tables, LeaderView leader) {
        int peers = leader.peers().size();
        if (peers == 0 || peers >= MachineList.METADATA_PEERS) {
            return List.of();
        }
        return MachineRule.list(tables)
                .map(list ->
                        notRedundant(peers, MachineList.METADATA_PEERS - list.members().size()))
                .stream()
                .toList();
    }

    private static Problem notRedundant(int peers, int missingMachines) {
        String remedy =
                missingMachines > 0
                        ? "join %s, with 'ashlar machine token'"
                                .formatted(
                                        missingMachines == 1
                                                ? "one more machine"
                                                : "two more machines")
                        : "check that the unit ashlar-metadata runs on three machines";
        return ProblemKind.NOT_REDUNDANT.of(
                "metadata",
                "the cluster is not yet redundant, because its metadata group has %s of %s peers: %s"
                        .formatted(peers, MachineList.METADATA_PEERS, remedy));
    }
}
