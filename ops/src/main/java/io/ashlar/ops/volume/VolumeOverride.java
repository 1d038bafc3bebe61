package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.OverrideInSync;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets an operator declare that a stale mirror, one that has missed writes, is in sync. It can also
 * preview which writes would be lost. A stale mirror never serves data without such an override
 * (property P6 in protocol.md).
 */
public record VolumeOverride(MetadataClient metadata, String volume, MirrorId chosen) {

    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(30);

    /** Previews the override without changing anything. */
    public OverrideReport explain() {
        VolumeView view = view();
        return report(view, extent(view), false);
    }

    /** Says which blocks the mirror lacks, if its server has reported that it lacks any. */
    public Optional<String> defect() {
        VolumeView view = view();
        return metadata.serverDetails().reports().values().stream()
                .flatMap(report -> report.load().check().stream())
                .flatMap(check -> Stream.ofNullable(check.candidates().get(chosen)))
                .flatMap(content -> content.defect(view.volume()).stream())
                .map(defect ->
                        "mirror %s %s, so the override is refused without --accept-zeros"
                                .formatted(chosen, defect))
                .findFirst();
    }

    /** Names the replica, if the volume is the primary of one. */
    public Optional<String> replica() {
        return Optional.ofNullable(view().volume().labels().get(ReplicationRow.LABEL))
                .flatMap(group ->
                        metadata
                                .ask(
                                        new Query.ListReplications(group, "", 1),
                                        Answer.Replications.class)
                                .groups()
                                .stream()
                                .map(ReplicationView::row)
                                .filter(row -> row.name().equals(group))
                                .findAny())
                .filter(row -> row.state().role().offers() && !row.status().peerCluster().isEmpty())
                .map(row ->
                        "the replica at remote '%s' may have writes that mirror %s lacks: 'ashlar replication promote %s --force' there shows the age of its content. After an override, it keeps its last earlier point until you release it"
                                .formatted(row.remote(), chosen, row.name()));
    }

    /**
     * Applies the override. It is refused if the in-sync set changes concurrently.
     *
     * @param acceptZeros whether to promote the mirror even if it lacks blocks altogether
     */
    public OverrideReport accept(String operator, String reason, boolean acceptZeros) {
        VolumeView view = view();
        ExtentRow extent = extent(view);
        OverrideReport report = report(view, extent, true);
        Command command =
                new OverrideInSync(
                        extent.id(),
                        extent.setVersion(),
                        chosen,
                        operator,
                        reason,
                        System.currentTimeMillis(),
                        acceptZeros
                                ? OverrideInSync.Loss.MISSING_BLOCKS
                                : OverrideInSync.Loss.FLUSHED_WRITES);
        Answer answer =
                new Polling()
                        .await(
                                REPORT_TIMEOUT,
                                () -> metadata.submit(command),
                                now -> !awaitsReport(now, report));
        Rejections.expect(answer, Answer.Done.class);
        return report;
    }

    /** Whether the mirror's server is up, and may not have reported the mirror's content yet. */
    private boolean awaitsReport(Answer answer, OverrideReport report) {
        return Rejections.is(answer, ErrorCode.UNAVAILABLE)
                && report.mirrors().stream()
                        .anyMatch(m ->
                                m.id() == chosen.value()
                                        && m.serverState() == ServerState.ALIVE
                                        && m.deviceState() == DeviceState.ONLINE);
    }

    private VolumeView view() {
        return new VolumeLookup(metadata).get(volume);
    }

    private ExtentRow extent(VolumeView view) {
        return view.extents().stream()
                .filter(row -> row.mirrors().contains(chosen))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "volume '%s' has no mirror %s; 'ashlar volume show%s' lists them, and 'ashlar volume list --deleted' lists deleted volumes that had the same name"
                                        .formatted(
                                                volume,
                                                chosen,
                                                view.volume().live() ? "" : " --deleted")));
    }

    private OverrideReport report(VolumeView view, ExtentRow extent, boolean done) {
        Map<DeviceId, DeviceRow> devices =
                metadata.listServers().devices().stream()
                        .collect(Collectors.toMap(DeviceRow::id, Function.identity()));
        boolean member = extent.current().contains(chosen);
        List<OverrideReport.Mirror> mirrors = new ArrayList<>();
        for (MirrorId mirror : extent.mirrors()) {
            LocationRow at = view.location(mirror);
            ServerRow server = view.serverOf(mirror);
            DeviceRow device = Optional.ofNullable(devices.get(at.device())).orElseThrow();
            boolean inSync = extent.current().contains(mirror);
            boolean healthy = server.alive() && device.online();
            mirrors.add(
                    new OverrideReport.Mirror(
                            mirror.value(),
                            server.id().name(),
                            server.state(),
                            device.path(),
                            device.state(),
                            inSync,
                            mirror.equals(chosen) || (member && inSync && healthy)));
        }
        return new OverrideReport(
                VolumeReference.of(view),
                extent.id().value(),
                extent.index(),
                chosen.value(),
                done,
                mirrors);
    }
}
