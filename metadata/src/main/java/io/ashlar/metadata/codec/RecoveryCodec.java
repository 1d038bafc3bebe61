package io.ashlar.metadata.codec;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.MirrorCheck;
import io.ashlar.metadata.model.MirrorContent;
import io.ashlar.metadata.model.UnlistedMirror;
import io.ashlar.metadata.proto.Requests;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Encodes and decodes the messages about mirrors that an override may need. */
final class RecoveryCodec {
    private RecoveryCodec() {}

    static Requests.RelistMirror encode(Command.RelistMirror c) {
        return Requests.RelistMirror.newBuilder()
                .setProcess(IdCodec.holder(c.process()))
                .setMirror(encode(c.mirror()))
                .build();
    }

    static Requests.UnlistedMirrors encode(Query.SelectNeededMirrors q) {
        return Requests.UnlistedMirrors.newBuilder()
                .addAllMirrors(q.mirrors().stream().map(RecoveryCodec::encode).toList())
                .build();
    }

    static Requests.MirrorIds encode(Answer.Mirrors a) {
        return Requests.MirrorIds.newBuilder()
                .addAllMirrors(a.mirrors().stream().map(MirrorId::value).toList())
                .build();
    }

    static Requests.MirrorCheck encode(MirrorCheck check) {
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

    private static Requests.UnlistedMirror encode(UnlistedMirror m) {
        return Requests.UnlistedMirror.newBuilder()
                .setMirror(m.mirror().value())
                .setVolume(m.volume().value())
                .setExtent(m.extent().value())
                .setDevice(IdCodec.device(m.device()))
                .build();
    }

    static Command.RelistMirror decode(Requests.RelistMirror p) {
        return new Command.RelistMirror(IdCodec.holder(p.getProcess()), decode(p.getMirror()));
    }

    static Query.SelectNeededMirrors decode(Requests.UnlistedMirrors p) {
        return new Query.SelectNeededMirrors(
                p.getMirrorsList().stream().map(RecoveryCodec::decode).toList());
    }

    static Answer.Mirrors decode(Requests.MirrorIds p) {
        return new Answer.Mirrors(p.getMirrorsList().stream().map(MirrorId::new).toList());
    }

    static MirrorCheck decode(Requests.MirrorCheck p) {
        Map<MirrorId, MirrorContent> candidates = new HashMap<>();
        add(candidates, p.getCompleteList(), MirrorContent.COMPLETE);
        add(candidates, p.getInheritingList(), MirrorContent.INHERITING);
        add(candidates, p.getPartialList(), MirrorContent.PARTIAL);
        add(candidates, p.getMissingList(), MirrorContent.MISSING);
        return new MirrorCheck(
                p.getDevicesList().stream().map(IdCodec::device).collect(Collectors.toSet()),
                candidates);
    }

    private static UnlistedMirror decode(Requests.UnlistedMirror p) {
        return new UnlistedMirror(
                new MirrorId(p.getMirror()),
                new VolumeId(p.getVolume()),
                new ExtentId(p.getExtent()),
                IdCodec.device(p.getDevice()));
    }

    private static void add(
            Map<MirrorId, MirrorContent> to, List<Long> ids, MirrorContent content) {
        ids.forEach(id -> to.put(new MirrorId(id), content));
    }
}
