package io.ashlar.metadata.codec;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.toMap;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.proto.Requests;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes and decodes the answers inside replies. {@link Kinds} converts them by name, so a new
 * kind needs no code here. The cases below are frequent, or have an irregular encoding.
 */
final class AnswerCodec {

    private static final Kinds<Answer> KINDS = new Kinds<>(Answer.class, Requests.Answer.class);

    private AnswerCodec() {}

    static Requests.Answer encode(Answer answer) {
        Requests.Answer.Builder p = Requests.Answer.newBuilder();
        switch (answer) {
            case Answer.Done() -> p.getDoneBuilder();
            case Answer.Rejected a ->
                    p.getRejectedBuilder().setCode(a.code().number()).setMessage(a.message());
            case Answer.Volume a -> p.setVolume(encode(a.view()));
            case Answer.Subsystems a -> p.setSubsystems(NvmeCodec.encode(a));
            case Answer.Published a -> p.setPublished(NvmeCodec.encode(a));
            case Answer.LeaseGranted a ->
                    p.getLeaseGrantedBuilder().setEpoch(a.epoch()).setView(encode(a.view()));
            case Answer.MembersChanged a -> p.setMembersChanged(encode(a));
            case Answer.Volumes a ->
                    p.getVolumesBuilder()
                            .addAllVolumes(a.volumes().stream().map(RowCodec::encode).toList())
                            .addAllHealth(a.health().stream().map(ReportCodec::encode).toList())
                            .setNext(a.next());
            case Answer.Servers a -> p.setServers(encode(a));
            case Answer.Heard a -> p.setHeard(encodeHeard(a));
            case Answer.MirrorsOn a -> p.setMirrorsOn(SnapshotCodec.encode(a));
            case Answer.Status a -> p.setStatus(encode(a));
            default -> KINDS.encode(answer, p);
        }
        return p.build();
    }

    static Answer decode(Requests.Answer p) {
        return switch (p.getKindCase()) {
            case DONE -> new Answer.Done();
            case REJECTED ->
                    new Answer.Rejected(
                            ErrorCode.ofNumber(p.getRejected().getCode()),
                            p.getRejected().getMessage());
            case VOLUME -> new Answer.Volume(decode(p.getVolume()));
            case LEASE_GRANTED ->
                    new Answer.LeaseGranted(
                            p.getLeaseGranted().getEpoch(), decode(p.getLeaseGranted().getView()));
            case MEMBERS_CHANGED -> decode(p.getMembersChanged());
            case VOLUMES ->
                    new Answer.Volumes(
                            p.getVolumes().getVolumesList().stream().map(RowCodec::decode).toList(),
                            p.getVolumes().getHealthList().stream()
                                    .map(ReportCodec::decode)
                                    .toList(),
                            p.getVolumes().getNext());
            case SERVERS -> decode(p.getServers());
            case HEARD -> decodeHeard(p.getHeard());
            case MIRRORS_ON -> SnapshotCodec.decode(p.getMirrorsOn());
            case SUBSYSTEMS -> NvmeCodec.decode(p.getSubsystems());
            case PUBLISHED -> NvmeCodec.published(p.getPublished());
            case STATUS -> decode(p.getStatus());
            case KIND_NOT_SET -> throw Parsing.unknownKind("answer");
            default -> KINDS.decode(p.getKindCase(), p);
        };
    }

    private static Requests.Handover encode(Answer.Handover handover) {
        return Requests.Handover.newBuilder()
                .setVolume(handover.volume().value())
                .setEpoch(handover.epoch())
                .setFrom(handover.from().name())
                .setTo(handover.to().name())
                .build();
    }

    private static Answer.Handover decode(Requests.Handover p) {
        return new Answer.Handover(
                new VolumeId(p.getVolume()),
                p.getEpoch(),
                new ServerId(p.getFrom()),
                new ServerId(p.getTo()));
    }

    private static Requests.Reconnect encode(Answer.Reconnect reconnect) {
        return Requests.Reconnect.newBuilder()
                .setVolume(reconnect.volume().value())
                .setNumber(reconnect.number())
                .addAllAwaited(reconnect.awaited().stream().map(ServerId::name).toList())
                .build();
    }

    private static Answer.Reconnect decode(Requests.Reconnect p) {
        return new Answer.Reconnect(
                new VolumeId(p.getVolume()),
                p.getNumber(),
                p.getAwaitedList().stream().map(ServerId::new).toList());
    }

    private static Requests.VolumeView encode(VolumeView view) {
        Requests.VolumeView.Builder p =
                Requests.VolumeView.newBuilder().setVolume(RowCodec.encode(view.volume()));
        view.extents().forEach(e -> p.addExtents(RowCodec.encode(e)));
        view.locations().values().stream()
                .sorted(Comparator.comparing(LocationRow::mirror))
                .forEach(l -> p.addLocations(RowCodec.encode(l)));
        view.servers().values().stream()
                .sorted(Comparator.comparing(ServerRow::id))
                .forEach(s -> p.addServers(RowCodec.encode(s)));
        view.snapshots().forEach(s -> p.addSnapshots(RowCodec.encode(s)));
        p.addAllOriginCuts(RowCodec.cuts(view.originCuts()));
        p.setCopiesOrigin(view.copiesOrigin());
        return p.build();
    }

    private static VolumeView decode(Requests.VolumeView p) {
        return new VolumeView(
                RowCodec.decode(p.getVolume()),
                p.getExtentsList().stream().map(RowCodec::decode).toList(),
                p.getLocationsList().stream()
                        .map(RowCodec::decode)
                        .collect(toMap(LocationRow::mirror, identity())),
                p.getServersList().stream()
                        .map(RowCodec::decode)
                        .collect(toMap(ServerRow::id, identity())),
                p.getSnapshotsList().stream().map(RowCodec::decode).toList(),
                RowCodec.places(p.getOriginCutsList()),
                p.getCopiesOrigin());
    }

    private static Requests.MemberResults encode(Answer.MembersChanged answer) {
        Requests.MemberResults.Builder p = Requests.MemberResults.newBuilder();
        for (Answer.MemberResult result : answer.results()) {
            Requests.MemberResult.Builder r =
                    p.addResultsBuilder()
                            .setApplied(result.applied())
                            .setLeaseEpoch(result.leaseEpoch());
            result.row().forEach(row -> r.addRow(RowCodec.encode(row)));
        }
        return p.build();
    }

    private static Answer decode(Requests.MemberResults p) {
        return new Answer.MembersChanged(
                p.getResultsList().stream()
                        .map(r ->
                                new Answer.MemberResult(
                                        r.getApplied(),
                                        r.getLeaseEpoch(),
                                        r.getRowList().stream().map(RowCodec::decode).toList()))
                        .toList());
    }

    private static Requests.Servers encode(Answer.Servers answer) {
        Requests.Servers.Builder p = Requests.Servers.newBuilder();
        answer.servers().forEach(s -> p.addServers(RowCodec.encode(s)));
        answer.devices().forEach(d -> p.addDevices(RowCodec.encode(d)));
        answer.usage().forEach(u -> p.addUsage(RowCodec.encode(u)));
        answer.reports().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(e ->
                        p.addReportsBuilder()
                                .setServer(e.getKey().name())
                                .setReport(ReportCodec.encode(e.getValue())));
        answer.problems().forEach(problem -> p.addProblems(ReportCodec.encode(problem)));
        return p.build();
    }

    private static Answer decode(Requests.Servers p) {
        return new Answer.Servers(
                p.getServersList().stream().map(RowCodec::decode).toList(),
                p.getDevicesList().stream().map(RowCodec::decode).toList(),
                p.getUsageList().stream().map(RowCodec::decode).toList(),
                p.getReportsList().stream()
                        .collect(
                                toMap(
                                        r -> new ServerId(r.getServer()),
                                        r -> ReportCodec.decode(r.getReport()))),
                p.getProblemsList().stream().map(ReportCodec::decode).toList());
    }

    private static Requests.Status encode(Answer.Status answer) {
        Requests.Status.Builder p =
                Requests.Status.newBuilder()
                        .setCluster(IdCodec.uuid(answer.cluster().value()))
                        .addAllPeers(answer.peers())
                        .setLeader(answer.leader())
                        .setAppliedIndex(answer.appliedIndex())
                        .setVolumes(answer.volumes())
                        .setServers(answer.servers())
                        .setServersAlive(answer.serversAlive())
                        .setExtentsBelowPolicy(answer.extentsBelowPolicy())
                        .setExtentsMoving(answer.extentsMoving())
                        .setVolumesDegraded(answer.volumesDegraded())
                        .addAllProblems(
                                answer.problems().stream().map(ReportCodec::encode).toList());
        if (!answer.settings().equals(ClusterSettings.DEFAULT)) {
            p.setSettings(RowCodec.encode(answer.settings()));
        }
        return p.build();
    }

    private static Answer decode(Requests.Status p) {
        return new Answer.Status(
                IdCodec.cluster(p.getCluster()),
                p.getPeersList(),
                p.getLeader(),
                p.getAppliedIndex(),
                p.getVolumes(),
                p.getServers(),
                p.getServersAlive(),
                p.getExtentsBelowPolicy(),
                p.getExtentsMoving(),
                RowCodec.decode(p.getSettings()),
                p.getVolumesDegraded(),
                p.getProblemsList().stream().map(ReportCodec::decode).toList());
    }

    private static Requests.Heard encodeHeard(Answer.Heard a) {
        Requests.Heard.Builder p =
                Requests.Heard.newBuilder()
                        .setRegistered(a.registered())
                        .setSessionTermNanos(a.sessionTerm().toNanos())
                        .addAllHandovers(a.handovers().stream().map(AnswerCodec::encode).toList())
                        .setCopyBytesPerSecond(a.copyBytesPerSecond())
                        .setWarning(a.warning())
                        .addAllSnapshots(a.snapshots().stream().map(VolumeId::value).toList())
                        .addAllReconnects(
                                a.reconnects().stream().map(AnswerCodec::encode).toList());
        a.notice()
                .ifPresent(n ->
                        p.getNoticeBuilder()
                                .setWork(n.work())
                                .setServers(n.servers())
                                .setEnded(n.ended()));
        return p.build();
    }

    private static Answer decodeHeard(Requests.Heard p) {
        Requests.Notice n = p.getNotice();
        return new Answer.Heard(
                p.getRegistered(),
                Duration.ofNanos(p.getSessionTermNanos()),
                p.getHandoversList().stream().map(AnswerCodec::decode).toList(),
                p.getCopyBytesPerSecond(),
                p.getWarning(),
                p.getSnapshotsList().stream().map(VolumeId::new).toList(),
                p.getReconnectsList().stream().map(AnswerCodec::decode).toList(),
                p.hasNotice()
                        ? Optional.of(new Notice(n.getWork(), n.getServers(), n.getEnded()))
                        : Optional.empty());
    }
}
