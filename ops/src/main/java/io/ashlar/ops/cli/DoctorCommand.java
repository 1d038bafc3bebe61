package io.ashlar.ops.cli;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query.ShowStatus;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.metadata.raft.PeerSurvey;
import io.ashlar.ops.cli.session.GroupProbe;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.doctor.AccessCheck;
import io.ashlar.ops.doctor.CertificateCheck;
import io.ashlar.ops.doctor.ClusterCheck;
import io.ashlar.ops.doctor.MachineCheck;
import io.ashlar.ops.report.ClusterVersions;
import io.ashlar.ops.report.DoctorReport;
import io.ashlar.ops.report.StatusReport;
import io.ashlar.ops.report.VersionedDoctorReport;
import io.ashlar.ops.report.Warning;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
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
final class DoctorCommand implements Callable<Integer> {

    private static final int TIMEOUT_MILLIS = 2_000;

    private final Session session;

    DoctorCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        List<String> checked = new ArrayList<>(List.of("this machine's limits and clock"));
        List<Warning> problems = new ArrayList<>(MachineCheck.look());
        Optional<Path> tls = session.tlsDirectory();
        if (tls.isPresent()) {
            checked.add("certificates");
            problems.addAll(CertificateCheck.of(tls.get(), Instant.now()));
        }
        Optional<ClusterAddresses> host =
                tls.map(ClusterAddresses::in)
                        .filter(known -> known.metadata().isEmpty() && !known.nbd().isEmpty());
        if (host.isPresent()) { // it has no access to the metadata group
            checked.add("servers' NBD ports");
            host.get().nbd().stream()
                    .filter(server -> !listens(server))
                    .forEach(server ->
                            problems.add(
                                    new Warning(
                                            "port",
                                            server.toString(),
                                            server
                                                    + " is unreachable from this machine: check the server and the firewall")));
            return finish(
                    new DoctorReport(checked, problems), new ClusterVersions(List.of()), List.of());
        }
        checked.add("metadata peers");
        List<Warning> warnings = new ArrayList<>();
        PeerSurvey survey = session.survey();
        ClusterVersions versions = new ClusterVersions(List.of());
        try {
            record State(Answer.Status status, Answer.Servers servers) {}
            State state =
                    session.withClient(
                            survey,
                            metadata ->
                                    new State(
                                            metadata.ask(new ShowStatus(), Answer.Status.class),
                                            metadata.serverDetails()));
            var _ =
                    survey.over()
                            .completeOnTimeout(false, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                            .join();
            List<PeerState> peers = survey.peers();
            versions =
                    ClusterVersions.of(
                            PeerVersions.ask(
                                    new GroupProbe.Direct(session, survey), peers, state.status()),
                            state.servers());
            checked.add("servers' disks, ports and versions");
            problems.addAll(ClusterCheck.of(state.servers(), versions, DoctorCommand::listens));
            warnings.addAll(AccessCheck.of(state.servers(), tls.isPresent()));
            peers.stream()
                    .filter(peer -> !peer.isReachable() && peer.role() != PeerState.Role.BUSY)
                    .forEach(peer -> problems.add(unreachable(peer)));
            checked.add("volumes");
            boolean namesPeer =
                    problems.stream().anyMatch(problem -> problem.kind().equals("metadata"));
            StatusReport.of(state.status()).problems().stream()
                    .filter(problem ->
                            !namesPeer || !problem.kind().equals(ProblemKind.PEER_DOWN.id()))
                    .filter(problem ->
                            problems.stream()
                                    .noneMatch(known ->
                                            known.kind().equals(problem.kind())
                                                    && known.subject().equals(problem.subject())))
                    .toList()
                    .forEach(problems::add);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            problems.add(new Warning("metadata", "group", String.valueOf(e.getMessage())));
        }
        return finish(new DoctorReport(checked, problems), versions, warnings);
    }

    private int finish(DoctorReport report, ClusterVersions versions, List<Warning> warnings) {
        session.print(new VersionedDoctorReport(report, versions, warnings));
        return report.problems().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static Warning unreachable(PeerState peer) {
        return new Warning(
                "metadata",
                peer.address().toString(),
                "metadata peer %s: start it again, or correct --metadata".formatted(peer));
    }

    static boolean listens(HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(address.resolve(), TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
