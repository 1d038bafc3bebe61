package io.ashlar.ops.machine;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeState;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.PartialFailure;
import io.ashlar.ops.volume.Conditions;
import io.ashlar.ops.volume.VolumeLookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Resumes the volumes that wait for a mirror which has not returned after a power cut. Each waiting
 * extent gets an override that keeps its reachable in-sync mirrors, so only unflushed writes can be
 * lost (guarantees P4 and P5 in protocol.md).
 */
public final class SiteResume {

    /** How long to wait for reports, and for the next takeover to complete. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String REASON = "resumed after a power loss";

    /** A volume that waits. Its rows were read before its fault, so they are not newer. */
    private record Waiting(VolumeView view, VolumeFault fault, Set<MirrorId> suspects) {}

    private final MetadataClient metadata;
    private final Set<ServerId> without;
    private final Predicate<HostPort> listens;
    private final boolean more;
    private final List<Waiting> waiting = new ArrayList<>();
    private final List<ResumeReport.Other> others = new ArrayList<>();

    /**
     * Finds the volumes, and changes nothing.
     *
     * @param without the only servers to give up; empty for all that are missing
     * @param listens tests whether an address accepts connections
     * @throws StorageException if a missing server is in fact running, or the health is unknown
     */
    public SiteResume(MetadataClient metadata, Set<ServerId> without, Predicate<HostPort> listens) {
        this.metadata = metadata;
        this.without = without;
        this.listens = listens;
        Answer.Servers servers = awaitReports();
        without.forEach(server -> checkDown(servers, server));
        more =
                servers.reports().values().stream()
                        .flatMap(report -> report.load().deviceChecks().stream())
                        .anyMatch(checks -> !checks.isComplete());
        find();
        checkNotRunning();
    }

    /** Waits until every live server has said which of its mirrors lost power. */
    private Answer.Servers awaitReports() {
        Answer.Servers servers =
                new Polling()
                        .await(TIMEOUT, metadata::serverDetails, now -> unreported(now).isEmpty());
        Optional<DeviceRow> silent = unreported(servers);
        if (silent.isPresent()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "server '%s' has not reported the state of device %s: try again, or upgrade that server"
                            .formatted(silent.get().server(), silent.get().path()));
        }
        return servers;
    }

    private static Optional<DeviceRow> unreported(Answer.Servers servers) {
        return servers.devices().stream()
                .filter(device -> isUnreported(servers, device))
                .findFirst();
    }

    private static boolean isUnreported(Answer.Servers servers, DeviceRow device) {
        return device.online()
                && row(servers, device.server()).alive()
                && Optional.ofNullable(servers.reports().get(device.server()))
                        .flatMap(report -> report.load().deviceChecks())
                        .filter(checks -> checks.checked().contains(device.id()))
                        .isEmpty();
    }

    private static ServerRow row(Answer.Servers servers, ServerId server) {
        return servers.server(server)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "no server '" + server + "'; see 'ashlar server list'"));
    }

    private static void checkDown(Answer.Servers servers, ServerId server) {
        if (row(servers, server).alive()) {
            boolean failed = !servers.devicesOf(server).stream().allMatch(DeviceRow::online);
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "server '%s' is alive, so it cannot be given up%s; nothing was changed"
                            .formatted(
                                    server,
                                    failed ? ": omit --without to give up its failed device" : ""));
        }
    }

    private void find() {
        List<VolumeView> views = new ArrayList<>();

        VolumeSelection unavailable =
                new VolumeSelection("", Optional.of(VolumeState.UNAVAILABLE), "", 0);
        for (VolumeRow row :
                metadata.volumePages().withRetained().all(true, unavailable).volumes()) {
            metadata.findView(new Query.ReadVolume(row.id()))
                    .filter(VolumeReference::hasName)
                    .ifPresent(views::add);
        }
        views.addAll(new VolumeLookup(metadata).withoutName());
        Map<VolumeId, VolumeCondition> conditions =
                Conditions.of(metadata, views.stream().map(view -> view.volume().id()).toList());
        for (VolumeView view : views) {
            Optional.ofNullable(conditions.get(view.volume().id()))
                    .ifPresent(found -> sort(view, found));
        }
    }

    private void sort(VolumeView view, VolumeCondition condition) {
        Optional<VolumeFault> resumable =
                condition
                        .fault(VolumeFault.Kind.POWER_LOSS)
                        .filter(fault -> without.isEmpty() || without.containsAll(fault.servers()))
                        // One extent without a mirror keeps the whole volume from being served.
                        .filter(_ -> condition.fault(VolumeFault.Kind.NO_MIRROR).isEmpty());
        Set<MirrorId> suspects =
                Set.copyOf(
                        condition
                                .fault(VolumeFault.Kind.SUSPECT)
                                .map(VolumeFault::mirrors)
                                .orElse(List.of()));
        resumable.ifPresent(fault -> waiting.add(new Waiting(view, fault, suspects)));
        String name = VolumeReference.of(view);
        condition.faults().stream()
                .filter(fault ->
                        fault.kind().unavailable() && !resumable.equals(Optional.of(fault)))
                .findFirst()
                .ifPresent(fault ->
                        others.add(
                                new ResumeReport.Other(
                                        name, fault.cause(), fault.remedy(name).text())));
    }

    /**
     * Refuses to give up a mirror that may be in use. Its server may be alive and cut off from the
     * other servers, or running and cut off from the metadata group.
     */
    private void checkNotRunning() {
        Answer.Servers servers = metadata.serverDetails();

        Set<ServerId> toProbe = new TreeSet<>();
        for (Waiting volume : waiting) {
            for (LocationRow at : abandoned(volume)) {
                if (!row(servers, at.server()).alive()) {
                    toProbe.add(at.server());
                } else if (isOnline(servers, at)) {
                    throw new StorageException(
                            ErrorCode.CONFLICT,
                            "server '%s' is alive: see 'ashlar explain %s' if volumes still wait for it, or power it off; nothing was changed"
                                    .formatted(at.server(), at.server()));
                }
            }
        }
        for (ServerId server : toProbe) {
            ServerRow row = row(servers, server);
            boolean reused =
                    servers.servers().stream()
                            .anyMatch(other ->
                                    other.alive() && other.peerAddress().equals(row.peerAddress()));
            if (!reused && listens.test(row.peerAddress())) {
                throw new StorageException(
                        ErrorCode.CONFLICT,
                        "server '%s' sends no heartbeats, but is running: %s accepts connections. Let it reach the metadata group, or power it off; nothing was changed"
                                .formatted(server, row.peerAddress()));
            }
        }
    }

    /** Returns the mirrors that the volume waits for, except rolled-back ones. */
    private static List<LocationRow> abandoned(Waiting volume) {
        return extents(volume).stream()
                .flatMap(extent -> extent.current().stream())
                .map(volume.view::location)
                .filter(at -> !volume.suspects.contains(at.mirror()))
                .toList();
    }

    private static List<ExtentRow> extents(Waiting volume) {
        Set<MirrorId> kept = Set.copyOf(volume.fault.mirrors());
        return volume.view.extents().stream()
                .filter(extent -> extent.inSync().stream().anyMatch(kept::contains))
                .toList();
    }

    /** Lists the volumes. */
    public ResumeReport preview() {
        return report(false);
    }

    private ResumeReport report(boolean done) {
        return new ResumeReport(
                waiting.stream()
                        .map(volume ->
                                new ResumeReport.Volume(
                                        VolumeReference.of(volume.view),
                                        volume.fault.mirrors().size(),
                                        volume.fault.servers().stream()
                                                .map(ServerId::name)
                                                .toList()))
                        .toList(),
                others,
                more,
                done);
    }

    /**
     * Resumes the listed volumes, and waits until they have been taken over. It can be repeated
     * after a failure.
     */
    public ResumeReport run(String operator) {
        checkNotRunning(); // again, because the operator may have taken long to confirm
        int resumed = 0;
        try {
            for (Waiting volume : waiting) {
                checkStillReachable(volume);
                override(volume, operator);
                resumed++;
            }
        } catch (StorageException e) {
            throw PartialFailure.failure(
                    e,
                    "%d of %d volumes were resumed: run 'ashlar resume' again"
                            .formatted(resumed, waiting.size()));
        }
        waiting.forEach(this::awaitTakeover);
        return report(true);
    }

    /**
     * An override gives up every unreachable mirror, also one that the operator was not asked
     * about.
     */
    private void checkStillReachable(Waiting volume) {
        Answer.Servers servers = metadata.listServers();
        for (LocationRow at : volume.view.locations().values()) {
            if (volume.suspects.contains(at.mirror()) && !isOnline(servers, at)) {
                throw new StorageException(
                        ErrorCode.CONFLICT,
                        "volume '%s' has meanwhile also lost its mirror on server '%s'"
                                .formatted(VolumeReference.of(volume.view), at.server()));
            }
        }
    }

    private static boolean isOnline(Answer.Servers servers, LocationRow at) {
        return row(servers, at.server()).alive()
                && servers.devices().stream()
                        .anyMatch(device -> device.id().equals(at.device()) && device.online());
    }

    private void override(Waiting volume, String operator) {
        Set<MirrorId> kept = Set.copyOf(volume.fault.mirrors());
        for (ExtentRow extent : extents(volume)) {
            MirrorId member =
                    extent.inSync().stream().filter(kept::contains).findFirst().orElseThrow();
            metadata.submit(
                    new Command.OverrideInSync(
                            extent.id(),
                            extent.setVersion(),
                            member,
                            operator,
                            REASON,
                            System.currentTimeMillis(),
                            Command.OverrideInSync.Loss.UNFLUSHED_WRITES),
                    Answer.Done.class);
        }
    }

    /** A volume without its key is not taken over. It is listed among the others. */
    private void awaitTakeover(Waiting volume) {
        String name = VolumeReference.of(volume.view);
        if (others.stream().anyMatch(other -> other.name().equals(name))) {
            return;
        }

        Polling polling = new Polling();
        while (metadata.findView(new Query.ReadVolume(volume.view.volume().id()))
                .filter(view -> view.extents().stream().anyMatch(ExtentRow::overridden))
                .isPresent()) {
            if (polling.exceeds(TIMEOUT)) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "the overrides are recorded, but no server has taken over volume '%s' within %d s: see 'ashlar explain %s'"
                                .formatted(name, TIMEOUT.toSeconds(), name));
            }
            polling.pause();
        }
    }
}
