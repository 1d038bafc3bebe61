package io.ashlar.ops.machine.setup;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.server.ServerIdentity;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.raft.ListedPeers;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.PeerAddress;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.agent.RemoteUnits;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.cli.config.OptionsFile;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.fstab.MountPoints;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.systemd.Unit;
import io.ashlar.ops.systemd.Units;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Starts the daemons of a configured machine, and waits until they serve. */
public record Startup(Installation machine, MachinePlan plan, Consumer<String> progress) {

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration TOKEN_VALIDITY = Duration.ofHours(1);

    private interface Condition {
        boolean holds() throws IOException;
    }

    /** {@code rebuild} limits only the wait for a replacement's mirrors. */
    public SetupReport run(Wait rebuild) throws IOException {
        start("agent"); // first, because it renews an expired certificate
        Optional<TlsFiles> tls = Optional.of(TlsFiles.in(machine.tls()));
        if (tls.flatMap(TlsFiles::self).isEmpty()) {
            throw new StorageException(
                    ErrorCode.DENIED, "this machine was removed from its cluster");
        }
        if (!plan.isMember()) {
            var _ = new AgentClient(machine.tls()).callAny(AgentClient.STATE, Map.of());
            return new SetupReport(
                    plan.name(), Optional.empty(), List.of(), Optional.empty(), List.of());
        }
        start("metadata");
        try (MetadataClient client =
                new RaftMetadataClient(
                        ListedPeers.read(tls).group(), RaftMetadataClient.DEFAULT_LIMIT, tls)) {
            return startMember(client, ClusterAccess.over(client, () -> tls), rebuild);
        }
    }

    private SetupReport startMember(MetadataClient client, ClusterAccess cluster, Wait rebuild)
            throws IOException {
        var _ = Answers.retryWhileUnavailable(cluster::clusterId);
        boolean first = plan.kind() == MachinePlan.Kind.FIRST;
        Replacement replacement = new Replacement(machine, plan, cluster);
        if (!ServerIdentity.exists(machine.server())) {
            if (first) {

                Machines.publish(client, machine.tls());
            } else if (plan.kind() == MachinePlan.Kind.REPLACEMENT) {
                replacement.takeOver();
            }
        }
        start("server");
        Machine self = cluster.tls().flatMap(TlsFiles::self).orElseThrow();
        Units agent = new RemoteUnits(new AgentClient(machine.tls()), self);
        start(Unit.RUNNER, agent);
        start(Unit.API, agent);
        await(
                "server",
                "the server has not registered",
                () -> servers(cluster).isAlive(plan.server()));
        requireDevices(servers(cluster));
        await(
                "metadata",
                "the metadata group has not grown to three peers",
                () -> hasGrown(cluster));

        List<Warning> warnings = new ArrayList<>();
        replacement.rebuild(rebuild, progress).ifPresent(warnings::add);
        MountPoints mounts = MountPoints.read();
        for (DeviceDirectory device : plan.devices()) {
            mounts.warning(device.realPath()).ifPresent(warnings::add);
        }
        if (plan.devices().isEmpty()) {
            warnings.add(
                    new Warning(
                            "device-mount",
                            machine.server().toString(),
                            "no --device was given, so the volumes' data is in "
                                    + machine.server()));
        }
        GroupPeers group = GroupPeers.read(cluster);
        List<HostPort> down = PortProbe.blocked(group.addresses());
        down.forEach(peer ->
                warnings.add(
                        new Warning(
                                ProblemKind.PEER_DOWN.id(),
                                peer.toString(),
                                "the metadata peer at " + peer + " does not answer")));
        return new SetupReport(
                plan.name(),
                Optional.of("https://" + plan.at(plan.ports().api())),
                first ? tokens(client) : List.of(),
                Optional.of(down.isEmpty() && group.names().size() >= MachineList.METADATA_PEERS),
                warnings);
    }

    /**
     * A server also starts if only some of its devices work. The operator may have changed the
     * list.
     */
    private void requireDevices(Answer.Servers known) {
        long configured =
                OptionsFile.read(machine.config().resolve("server.conf")).lines().stream()
                        .filter(line -> line.name().equals("device"))
                        .count();
        long online = known.devicesOf(plan.server()).stream().filter(DeviceRow::online).count();
        if (online < Math.max(1, configured)) {
            throw new StorageException(
                    ErrorCode.IO,
                    "the server cannot use all of its devices: see "
                            + machine.supervisor().log("server"));
        }
    }

    /** Whether the group has all the peers that it can get, and this machine has recorded them. */
    private boolean hasGrown(ClusterAccess cluster) {
        List<HostPort> group =
                Answers.retryWhileUnavailable(() -> GroupPeers.read(cluster)).addresses();
        ListedPeers listed = ListedPeers.read(cluster.tls());
        if (!Set.copyOf(group).equals(Set.copyOf(listed.group()))) {
            return false;
        }
        if (listed.mayGrow()) {
            List<HostPort> candidates =
                    listed.candidates().stream().map(PeerAddress::address).toList();
            return PortProbe.listening(candidates).size() < MachineList.METADATA_PEERS;
        }
        return !group.contains(plan.metadata()) || MetadataPeer.hasJoined(machine.metadata());
    }

    /** Creates a token for each machine that the cluster lacks to be redundant. */
    private static List<String> tokens(MetadataClient client) {
        return IntStream.range(Machines.list(client).members().size(), MachineList.METADATA_PEERS)
                .mapToObj(_ ->
                        Machines.createToken(client, Machine.Role.MEMBER, List.of(), TOKEN_VALIDITY)
                                .text())
                .toList();
    }

    private static Answer.Servers servers(ClusterAccess cluster) {
        return Answers.retryWhileUnavailable(() -> cluster.listServers());
    }

    private void start(String daemon) throws IOException {
        progress.accept("starting " + daemon);
        machine.supervisor().start(daemon);
        await(
                daemon,
                "'ashlar " + daemon + "' is not ready",
                () -> machine.supervisor().isReady(daemon));
    }

    /** Starts a daemon in the agent's process, if the agent's configuration names it. */
    private void start(Unit unit, Units agent) throws IOException {
        if (OptionsFile.read(machine.config().resolve("agent.conf"))
                .value(unit.command())
                .isEmpty()) {
            start(unit.command());
        } else {
            await(
                    "agent",
                    "'ashlar " + unit.command() + "' is not ready",
                    () ->
                            Answers.retryWhileUnavailable(
                                            () -> agent.request(Units.Action.START, unit))
                                    .serving());
        }
    }

    private void await(String daemon, String failure, Condition done) throws IOException {
        Wait wait = new Wait(true, STEP_TIMEOUT);
        while (!done.holds()) {
            if (!wait.tryPause()) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "%s after %d minutes: see %s, and then repeat this command"
                                .formatted(
                                        failure,
                                        STEP_TIMEOUT.toMinutes(),
                                        machine.supervisor().log(daemon)));
            }
        }
    }
}
