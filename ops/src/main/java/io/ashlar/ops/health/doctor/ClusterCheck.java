package io.ashlar.ops.health.doctor;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.ops.machine.ClusterVersions;
import io.ashlar.ops.report.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Checks the devices, versions and ports of the cluster's servers from this machine. */
public final class ClusterCheck {

    private final List<Warning> found = new ArrayList<>();

    private ClusterCheck() {}

    /**
     * Checks all servers, and compares their versions with those of the metadata peers.
     *
     * @param problems those that the leader has found
     * @param listens tests whether an address accepts connections; may block
     */
    public static List<Warning> of(
            Answer.Servers cluster,
            List<Problem> problems,
            ClusterVersions versions,
            Predicate<HostPort> listens) {
        ClusterCheck check = new ClusterCheck();
        cluster.devices().forEach(check::device);
        cluster.servers().forEach(server -> check.ports(server, listens));
        check.found.addAll(Warning.of(problems));
        versions.warning().ifPresent(check.found::add);
        return List.copyOf(check.found);
    }

    private void device(DeviceRow device) {
        String name = device.path() + " of " + device.server();
        if (device.state() == DeviceState.FAILED) {
            found.add(
                    new Warning(
                            "disk",
                            name,
                            "device %s has failed: replace the disk and restart the server, or run %s if it is permanently gone"
                                    .formatted(
                                            name,
                                            Action.REMOVE_DEVICE.on(
                                                    device.server(), device.path()))));
        }
    }

    private void ports(ServerRow server, Predicate<HostPort> listens) {
        if (!server.alive()) {
            found.add(
                    new Warning(
                            "server",
                            server.id().name(),
                            "server %s is down: run %s to see the impact"
                                    .formatted(server.id(), Action.EXPLAIN.on(server.id()))));
            return;
        }
        List<HostPort> addresses =
                new ArrayList<>(List.of(server.peerAddress(), server.nbdAddress()));
        server.nvme().ifPresent(port -> addresses.add(port.address()));
        for (HostPort address : addresses) {
            if (!listens.test(address)) {
                found.add(
                        new Warning(
                                "port",
                                server.id().name(),
                                "server %s is alive, but %s is unreachable from this machine: check its address and the firewall"
                                        .formatted(server.id(), address)));
            }
        }
    }
}
