package io.ashlar.metadata.codec;

import static java.util.stream.Collectors.toSet;

import io.ashlar.metadata.proto.internal.ProblemMessages;
import java.util.stream.Stream;
import io.ashlar.metadata.model.Remedy;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.DeviceGrowth;
import io.ashlar.metadata.model.HostKeyStatus;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.MirrorCheck;
import io.ashlar.metadata.model.MirrorContent;
import io.ashlar.metadata.model.NbdSecurity;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.internal.HealthMessages;
import io.ashlar.metadata.proto.internal.Space;
import io.ashlar.metadata.proto.internal.Warnings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Encodes and decodes the heartbeat reports of servers, and the problems derived from them. */
final class ReportCodec {

    private ReportCodec() {}

    static Requests.ServerReport encode(ServerReport report) {
        Requests.ServerReport.Builder p =
                Requests.ServerReport.newBuilder()
                        .setVersion(report.version())
                        .setAbilities(report.abilities());
        for (ServerReport.Unreached other : report.unreached()) {
            p.addUnreachedBuilder()
                    .setServer(other.server().name())
                    .setNonce(other.nonce())
                    .setForMillis(other.since().toMillis())
                    .setReason(other.reason());
        }
        for (ServerReport.DeviceSpace space : report.devices()) {
            p.addDevicesBuilder()
                    .setDevice(IdCodec.device(space.device()))
                    .setUsedBytes(space.usedBytes())
                    .setFreeBytes(space.freeBytes());
        }
        for (ServerReport.VolumeUse use : report.volumes()) {
            p.addVolumesBuilder()
                    .setVolume(use.volume())
                    .setReads(use.reads())
                    .setWrites(use.writes())
                    .setReadBytes(use.readBytes())
                    .setWrittenBytes(use.writtenBytes())
                    .setWaitMicros(use.waitMicros())
                    .setCopiedBytes(use.copiedBytes())
                    .setLeftBytes(use.leftBytes());
        }
        report.masterKeys().forEach(key -> p.addMasterKeys(key.toString()));
        if (!report.load().equals(ServerLoad.NONE)) {
            p.setLoad(encode(report.load()));
        }
        return p.addAllReconnected(report.reconnected()).build();
    }

    static ServerReport decode(Requests.ServerReport p) {
        return new ServerReport(
                p.getVersion(),
                p.getUnreachedList().stream()
                        .map(u ->
                                new ServerReport.Unreached(
                                        new ServerId(u.getServer()),
                                        u.getNonce(),
                                        Duration.ofMillis(u.getForMillis()),
                                        u.getReason()))
                        .toList(),
                p.getDevicesList().stream()
                        .map(d ->
                                new ServerReport.DeviceSpace(
                                        IdCodec.device(d.getDevice()),
                                        d.getUsedBytes(),
                                        d.getFreeBytes()))
                        .toList(),
                p.getReconnectedList(),
                p.getVolumesList().stream().map(ReportCodec::decode).toList(),
                p.getAbilities(),
                p.getMasterKeysList().stream().map(MasterId::parse).collect(toSet()),
                decode(p.getLoad()));
    }

    private static Requests.ServerLoad encode(ServerLoad load) {
        Requests.ServerLoad.Builder p =
                Requests.ServerLoad.newBuilder()
                        .setCopying(load.copying())
                        .setHostKeyChanges(load.hostKeys().changes())
                        .setUnreadableHostKeys(load.hostKeys().unreadable())
                        .setNvmeOpen(load.nvmeOpen())
                        .setCompressing(load.compressing());
        load.check().map(ReportCodec::encode).ifPresent(p::setCheck);
        load.growth()
                .forEach(one -> p.addGrowth(RecordMapper.encode(one, Warnings.DeviceGrowth.class)));
        load.deviceChecks()
                .map(checks -> RecordMapper.encode(checks, HealthMessages.DeviceChecks.class))
                .ifPresent(p::setDeviceChecks);
        load.nbd()
                .map(nbd -> RecordMapper.encode(nbd, HealthMessages.NbdSecurity.class))
                .ifPresent(p::setNbd);
        load.probes()
                .map(probes -> RecordMapper.encode(probes, HealthMessages.ProbeReport.class))
                .ifPresent(p::setProbes);
        if (!load.demand().equals(SpaceDemand.NONE)) {
            p.setDemand(RecordMapper.encode(load.demand(), Space.SpaceDemand.class));
        }
        for (ServerLoad.DeviceLatency d : load.devices()) {
            p.addDevicesBuilder()
                    .setDevice(IdCodec.device(d.device()))
                    .setReads(d.reads())
                    .setReadMicros(d.readMicros())
                    .setWrites(d.writes())
                    .setWriteMicros(d.writeMicros());
        }
        for (ServerLoad.MirrorSize m : load.mirrors()) {
            p.addMirrorsBuilder()
                    .setMirror(m.mirror().value())
                    .setAllocatedBytes(m.allocatedBytes());
        }
        for (UnreadableRange r : load.unreadable()) {
            p.addUnreadableBuilder()
                    .setVolume(r.volume().value())
                    .setOffset(r.offset())
                    .setLength(r.length())
                    .setInherited(r.inherited());
        }
        return p.build();
    }

    private static ServerLoad decode(Requests.ServerLoad p) {
        return new ServerLoad(
                p.getDevicesList().stream()
                        .map(d ->
                                new ServerLoad.DeviceLatency(
                                        IdCodec.device(d.getDevice()),
                                        d.getReads(),
                                        d.getReadMicros(),
                                        d.getWrites(),
                                        d.getWriteMicros()))
                        .toList(),
                p.getMirrorsList().stream()
                        .map(m ->
                                new ServerLoad.MirrorSize(
                                        new MirrorId(m.getMirror()), m.getAllocatedBytes()))
                        .toList(),
                p.getCopying(),
                p.getUnreadableList().stream()
                        .map(r ->
                                new UnreadableRange(
                                        new VolumeId(r.getVolume()),
                                        r.getOffset(),
                                        r.getLength(),
                                        r.getInherited()))
                        .toList(),
                p.hasDemand()
                        ? RecordMapper.decode(p.getDemand(), SpaceDemand.class)
                        : SpaceDemand.NONE,
                p.hasCheck() ? Optional.of(decode(p.getCheck())) : Optional.empty(),
                List.of(),
                Optional.empty(),
                p.getGrowthList().stream()
                        .map(one -> RecordMapper.decode(one, DeviceGrowth.class))
                        .toList(),
                p.hasDeviceChecks()
                        ? Optional.of(RecordMapper.decode(p.getDeviceChecks(), DeviceChecks.class))
                        : Optional.empty(),
                Optional.empty(),
                p.getCompressing(),
                p.hasNbd()
                        ? Optional.of(RecordMapper.decode(p.getNbd(), NbdSecurity.class))
                        : Optional.empty(),
                new HostKeyStatus(p.getHostKeyChanges(), p.getUnreadableHostKeys()),
                p.getNvmeOpen(),
                p.hasProbes()
                        ? Optional.of(RecordMapper.decode(p.getProbes(), ProbeReport.class))
                        : Optional.empty(),
                Optional.empty(),
                Impairments.NONE,
                List.of());
    }

    private static ServerReport.VolumeUse decode(Requests.VolumeUse p) {
        return new ServerReport.VolumeUse(
                p.getVolume(),
                p.getReads(),
                p.getWrites(),
                p.getReadBytes(),
                p.getWrittenBytes(),
                p.getWaitMicros(),
                p.getCopiedBytes(),
                p.getLeftBytes());
    }

    static Requests.VolumeHealth encode(VolumeHealth health) {
        return Requests.VolumeHealth.newBuilder()
                .setInSync(health.inSync())
                .setReachable(health.reachable())
                .build();
    }

    static VolumeHealth decode(Requests.VolumeHealth p) {
        return new VolumeHealth(p.getInSync(), p.getReachable());
    }

    static ProblemMessages.Problem encode(Problem problem) {
        return ProblemMessages.Problem.newBuilder()
                .setKind(problem.kind())
                .setSubject(problem.subject())
                .setMessage(problem.message())
                .addAllRemedies(
                        problem.remedies().stream()
                                .map(remedy ->
                                        RecordMapper.encode(
                                                remedy, ProblemMessages.Problem.Remedy.class))
                                .toList())
                .setDetail(problem.detail())
                .build();
    }

    /** Omits the remedies that only a later version knows. The message still names them. */
    static Problem decode(ProblemMessages.Problem p) {
        List<Remedy> remedies =
                p.getRemediesList().stream()
                        .filter(remedy ->
                                Stream.of(Remedy.Action.values())
                                        .anyMatch(known -> known.name().equals(remedy.getAction())))
                        .map(remedy -> RecordMapper.decode(remedy, Remedy.class))
                        .toList();
        return new Problem(p.getKind(), p.getSubject(), p.getMessage(), remedies, p.getDetail());
    }

    private static Requests.MirrorCheck encode(MirrorCheck check) {
        Requests.MirrorCheck.Builder p = Requests.MirrorCheck.newBuilder();
        check.devices().forEach(device -> p.addDevices(IdCodec.device(device)));
        new TreeMap<>(check.candidates())
                .forEach((mirror, content) -> {
                    switch (content) {
                        case COMPLETE -> p.addComplete(mirror.value());
                        case INHERITING -> p.addInheriting(mirror.value());
                        case PARTIAL -> p.addPartial(mirror.value());
                        case MISSING -> p.addMissing(mirror.value());
                    }
                });
        return p.build();
    }

    private static MirrorCheck decode(Requests.MirrorCheck p) {
        Map<MirrorId, MirrorContent> candidates = new HashMap<>();
        add(candidates, p.getCompleteList(), MirrorContent.COMPLETE);
        add(candidates, p.getInheritingList(), MirrorContent.INHERITING);
        add(candidates, p.getPartialList(), MirrorContent.PARTIAL);
        add(candidates, p.getMissingList(), MirrorContent.MISSING);
        return new MirrorCheck(
                p.getDevicesList().stream().map(IdCodec::device).collect(toSet()), candidates);
    }

    private static void add(
            Map<MirrorId, MirrorContent> to, List<Long> ids, MirrorContent content) {
        ids.forEach(id -> to.put(new MirrorId(id), content));
    }
}
