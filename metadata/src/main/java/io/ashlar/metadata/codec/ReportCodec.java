package io.ashlar.metadata.codec;

import static java.util.stream.Collectors.toSet;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.MirrorCheck;
import io.ashlar.metadata.model.MirrorContent;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.Remedy;
import io.ashlar.metadata.model.ServerLoad.MirrorSize;
import io.ashlar.metadata.model.ServerReport.VolumeUse;
import io.ashlar.metadata.proto.ProblemMessages;
import io.ashlar.metadata.proto.Requests;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Encodes and decodes the irregular parts of what servers and the leader report, and the items of
 * which a heartbeat has hundreds.
 */
final class ReportCodec {

    private static final Conversion PROBLEM =
            RecordMapper.message(Problem.class, ProblemMessages.Problem.class);

    private ReportCodec() {}

    static ProblemMessages.Problem encode(Problem problem) {
        return (ProblemMessages.Problem) PROBLEM.encode(problem);
    }

    /** Omits the remedies that only a later version knows. The message still names them. */
    static Problem decode(ProblemMessages.Problem p) {
        List<ProblemMessages.Problem.Remedy> remedies =
                p.getRemediesList().stream()
                        .filter(remedy ->
                                Stream.of(Remedy.Action.values())
                                        .anyMatch(known -> known.name().equals(remedy.getAction())))
                        .toList();
        return (Problem)
                PROBLEM.decode(p.toBuilder().clearRemedies().addAllRemedies(remedies).build());
    }

    static Requests.MirrorSize encode(MirrorSize size) {
        return Requests.MirrorSize.newBuilder()
                .setMirror(size.mirror().value())
                .setAllocatedBytes(size.allocatedBytes())
                .build();
    }

    static MirrorSize decode(Requests.MirrorSize p) {
        return new MirrorSize(new MirrorId(p.getMirror()), p.getAllocatedBytes());
    }

    static Requests.VolumeUse encode(VolumeUse use) {
        return Requests.VolumeUse.newBuilder()
                .setVolume(use.volume())
                .setReads(use.reads())
                .setWrites(use.writes())
                .setReadBytes(use.readBytes())
                .setWrittenBytes(use.writtenBytes())
                .setWaitMicros(use.waitMicros())
                .setCopiedBytes(use.copiedBytes())
                .setLeftBytes(use.leftBytes())
                .build();
    }

    static VolumeUse decode(Requests.VolumeUse p) {
        return new VolumeUse(
                p.getVolume(),
                p.getReads(),
                p.getWrites(),
                p.getReadBytes(),
                p.getWrittenBytes(),
                p.getWaitMicros(),
                p.getCopiedBytes(),
                p.getLeftBytes());
    }

    static Requests.MirrorCheck encode(MirrorCheck check) {
        Requests.MirrorCheck.Builder p = Requests.MirrorCheck.newBuilder();
        check.devices().forEach(device -> p.addDevices(RowCodec.encode(device.value())));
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

    static MirrorCheck decode(Requests.MirrorCheck p) {
        Map<MirrorId, MirrorContent> candidates = new HashMap<>();
        add(candidates, p.getCompleteList(), MirrorContent.COMPLETE);
        add(candidates, p.getInheritingList(), MirrorContent.INHERITING);
        add(candidates, p.getPartialList(), MirrorContent.PARTIAL);
        add(candidates, p.getMissingList(), MirrorContent.MISSING);
        return new MirrorCheck(
                p.getDevicesList().stream()
                        .map(RowCodec::decode)
                        .map(DeviceId::new)
                        .collect(toSet()),
                candidates);
    }

    private static void add(
            Map<MirrorId, MirrorContent> to, List<Long> ids, MirrorContent content) {
        ids.forEach(id -> to.put(new MirrorId(id), content));
    }
}
