package io.ashlar.ops.health.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cli.session.GroupProbe;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.health.ClusterTables;
import io.ashlar.ops.health.ExplainReport;
import io.ashlar.ops.health.Explanation;
import io.ashlar.ops.health.GroupDiagnosis;
import io.ashlar.ops.health.Overview;
import io.ashlar.ops.health.ServerDiagnosis;
import io.ashlar.ops.health.VolumeDiagnosis;
import io.ashlar.ops.volume.VolumeLookup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar explain}: diagnoses the whole cluster, or one volume, server or device. */
@Command(
        name = "explain",
        description =
                "Explains each problem in the cluster: its cause, any automatic "
                        + "recovery, and what to do.")
public final class ExplainCommand implements Callable<Integer> {

    /** How long to wait for the peers' states. Only a frozen peer uses all of it. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    private final Session session;

    @Parameters(
            arity = "0..1",
            paramLabel = "VOLUME|SERVER|DEVICE",
            description =
                    "A volume or server name, or a device's path or id. Without it, all"
                            + " problems are explained.")
    private Optional<String> subject = Optional.empty();

    public ExplainCommand(Session session) {
        this.session = session;
    }

    /**
     * Runs the command. If the metadata group is unavailable, it prints a diagnosis of the group
     * and returns 1.
     */
    @Override
    public Integer call() {
        GroupProbe probe = GroupProbe.start(session);
        try {
            session.print(explain(probe));
            return CommandLine.ExitCode.OK;
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            String failure = String.valueOf(e.getMessage());
            session.print(
                    new ExplainReport(
                            List.of(GroupDiagnosis.silent(probe.peers(Duration.ZERO), failure)),
                            0));
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private ExplainReport explain(GroupProbe probe) {
        if (subject.isEmpty()) {
            Overview overview = Overview.ask(session, () -> probe.peers(PEER_TIMEOUT));
            return new ExplainReport(overview.troubles(), overview.unexplained());
        }
        return new ExplainReport(List.of(explain(subject.get())), 0);
    }

    /** Explains the volume, server or device with this name, searched in that order. */
    private Explanation explain(String name) {
        ClusterTables cluster = ClusterTables.ask(session);
        VolumeLookup lookup = new VolumeLookup(session);
        // A deleted volume's former name does not hide a server or device.
        boolean volumeFirst =
                server(cluster, name).isEmpty()
                        || session.ask(new Query.ShowVolume(name, /* retained= */ true))
                                instanceof Answer.Volume;
        Optional<VolumeView> volume = volumeFirst ? lookup.find(name) : Optional.empty();
        if (volume.isPresent()) {
            return VolumeDiagnosis.ask(session, volume.get(), cluster);
        }
        ServerId server =
                server(cluster, name)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND,
                                        "no volume, server or device '"
                                                + name
                                                + "'; see 'ashlar volume list' and"
                                                + " 'ashlar server list'"));
        List<VolumeId> volumes =
                Stream.concat(
                                session.volumePages().withRetained().all(false).volumes().stream(),
                                lookup.withoutName().stream().map(VolumeView::volume))
                        .map(VolumeRow::id)
                        .toList();
        return ServerDiagnosis.ask(session, server, cluster, volumes);
    }

    private static Optional<ServerId> server(ClusterTables cluster, String name) {
        return cluster.servers().keySet().stream()
                .filter(server -> server.name().equals(name))
                .findFirst()
                .or(() ->
                        cluster.devices().values().stream()
                                .filter(device -> matches(device, name))
                                .map(DeviceRow::server)
                                .findFirst());
    }

    private static boolean matches(DeviceRow device, String name) {
        return device.path().equals(name) || device.id().toString().equals(name);
    }
}
