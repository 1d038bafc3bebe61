package io.ashlar.metadata.codec;

import static java.util.stream.Collectors.toSet;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.proto.Requests;
import java.time.Duration;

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
                p.getMasterKeysList().stream().map(MasterId::parse).collect(toSet()));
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

    static Requests.Problem encode(Problem problem) {
        return Requests.Problem.newBuilder()
                .setKind(problem.kind())
                .setSubject(problem.subject())
                .setMessage(problem.message())
                .build();
    }

    static Problem decode(Requests.Problem p) {
        return new Problem(p.getKind(), p.getSubject(), p.getMessage());
    }
}
