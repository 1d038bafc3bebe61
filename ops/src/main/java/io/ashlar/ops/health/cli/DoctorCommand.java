package io.ashlar.ops.health.cli;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query.ShowStatus;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.metadata.raft.PeerSurvey;
import io.ashlar.ops.cli.session.GroupProbe;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.health.DoctorReport;
import io.ashlar.ops.health.doctor.AccessCheck;
import io.ashlar.ops.health.doctor.CertificateCheck;
import io.ashlar.ops.health.doctor.ClusterCheck;
import io.ashlar.ops.health.doctor.MachineCheck;
import io.ashlar.ops.machine.ClusterVersions;
import io.ashlar.ops.machine.setup.AddressCheck;
import io.ashlar.ops.report.Warning;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

/**
 * {@code ashlar doctor}: checks this machine, its certificates, the metadata peers and the servers.
 */
@Command(
        name = "doctor",
        description =
                "Checks this machine and the cluster for current and likely "
                        + "problems. The exit code is 1 if it finds any.")
public final class DoctorCommand implements Callable<Integer> {

    private static final int TIMEOUT_MILLIS = 2_000;

    private final Session session;
    private final List<String> checked = new ArrayList<>();
    private final List<Warning> problems = new ArrayList<>();
    private final List<Warning> warnings = new ArrayList<>();
    private ClusterVersions versions = new ClusterVersions(List.of());

    public DoctorCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        checked.add("this machine's limits and clock");
        problems.addAll(MachineCheck.look());
        Optional<Path> tls = session.tlsDirectory();
        if (tls.isPresent()) {
            checked.add("certificates");
            problems.addAll(CertificateCheck.of(tls.get(), Instant.now()));
        }
        tls.map(ClusterAddresses::in)
                .filter(known -> known.metadata().isEmpty() && !known.nbd().isEmpty())
                .ifPresentOrElse(this::checkFromHost, this::checkCluster);
        session.print(new DoctorReport(checked, problems, versions, warnings));
        return problems.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /** A host has no access to the metadata group. */
    private void checkFromHost(ClusterAddresses cluster) {
        checked.add("servers' NBD ports");
        for (HostPort server : cluster.nbd()) {
            if (!listens(server)) {
                problems.add(
                        new Warning(
                                "port",
                                server.toString(),
                                server
                                        + " is unreachable from this machine: check the server and the firewall"));
            }
        }
    }

    private void checkCluster() {
        session.tls()
                .flatMap(TlsFiles::self)
                .flatMap(Machine::agent)
                .flatMap(own -> AddressCheck.ofThisMachine().problem(own.host()))
                .ifPresent(problem ->
                        problems.add(
                                new Warning(
                                        "address",
                                        "this machine",
                                        problem
                                                + ": correct the name, or replace the machine with 'ashlar join --replace NAME --address ADDRESS'")));
        checked.add("metadata peers");
        PeerSurvey survey = session.survey();
        try {
            check(
                    session.ask(new ShowStatus(), Answer.Status.class),
                    session.serverDetails(),
                    survey);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            problems.add(new Warning("metadata", "group", String.valueOf(e.getMessage())));
        }
    }

    private void check(Answer.Status status, Answer.Servers servers, PeerSurvey survey) {
        GroupProbe probe = new GroupProbe.Direct(session, survey);
        List<PeerState> peers = probe.peers(Duration.ofMillis(TIMEOUT_MILLIS));
        versions = ClusterVersions.of(probe.versionsById(peers, status), servers);
        checked.add("servers' disks, ports and versions");

        warnings.addAll(AccessCheck.of(servers, session.tlsDirectory().isPresent()));
        List<Warning> down =
                peers.stream()
                        .filter(peer -> !peer.isReachable() && peer.role() != PeerState.Role.BUSY)
                        .map(DoctorCommand::unreachable)
                        .toList();
        // A peer's own answer says more than the leader knows of it.
        List<Problem> known =
                status.problems().stream()
                        .filter(problem -> down.isEmpty() || !problem.is(ProblemKind.PEER_DOWN))
                        .toList();
        checked.add("volumes");
        problems.addAll(ClusterCheck.of(servers, known, versions, DoctorCommand::listens));
        problems.addAll(down);
    }

    private static Warning unreachable(PeerState peer) {
        return new Warning(
                "metadata",
                peer.address().toString(),
                "metadata peer %s: start it again, or correct --metadata; if its machine is lost, see 'ashlar explain'"
                        .formatted(peer));
    }

    public static boolean listens(HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(address.resolve(), TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
