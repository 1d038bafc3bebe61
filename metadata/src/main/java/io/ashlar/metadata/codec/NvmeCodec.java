package io.ashlar.metadata.codec;

import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.PublishedSubsystem;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes NVMe ports, and the lists of subsystems. */
final class NvmeCodec {

    private NvmeCodec() {}

    static Rows.NvmePort encode(NvmePort port) {
        return Rows.NvmePort.newBuilder()
                .setAddress(IdCodec.address(port.address()))
                .setSlot(port.slot())
                .build();
    }

    static NvmePort decode(Rows.NvmePort p) {
        return new NvmePort(IdCodec.address(p.getAddress()), p.getSlot());
    }

    static Requests.Subsystems encode(Answer.Subsystems answer) {
        Requests.Subsystems.Builder p = Requests.Subsystems.newBuilder();
        for (Answer.Subsystem one : answer.subsystems()) {
            p.addSubsystems(encode(one.nqn(), one.ports()));
        }
        return p.build();
    }

    static Requests.Subsystems encode(Answer.Published answer) {
        Requests.Subsystems.Builder p = Requests.Subsystems.newBuilder();
        for (PublishedSubsystem one : answer.subsystems()) {
            p.addSubsystems(
                    encode(one.nqn().base(), one.ports())
                            .setPublication(one.nqn().number())
                            .setRequiresAuthentication(one.requiresAuthentication()));
        }
        return p.build();
    }

    private static Requests.Subsystems.Subsystem.Builder encode(
            SubsystemNqn nqn, List<NvmePort> ports) {
        return Requests.Subsystems.Subsystem.newBuilder()
                .setCluster(IdCodec.uuid(nqn.cluster().value()))
                .setVolume(nqn.volume().value())
                .setSnapshot(nqn.snapshot().map(SnapshotId::value).orElse(0L))
                .addAllPorts(ports.stream().map(NvmeCodec::encode).toList());
    }

    static Answer published(Requests.Subsystems p) {
        return new Answer.Published(
                p.getSubsystemsList().stream().map(NvmeCodec::publishedSubsystem).toList());
    }

    private static PublishedSubsystem publishedSubsystem(Requests.Subsystems.Subsystem p) {
        Answer.Subsystem plain = subsystem(p);
        return new PublishedSubsystem(
                new PublicationNqn(plain.nqn(), p.getPublication()),
                plain.ports(),
                p.getRequiresAuthentication());
    }

    static Answer decode(Requests.Subsystems p) {
        return new Answer.Subsystems(
                p.getSubsystemsList().stream().map(NvmeCodec::subsystem).toList());
    }

    private static Answer.Subsystem subsystem(Requests.Subsystems.Subsystem p) {
        return new Answer.Subsystem(
                new SubsystemNqn(
                        IdCodec.cluster(p.getCluster()),
                        new VolumeId(p.getVolume()),
                        Optional.of(p.getSnapshot()).filter(id -> id != 0).map(SnapshotId::new)),
                p.getPortsList().stream().map(NvmeCodec::decode).toList());
    }
}
