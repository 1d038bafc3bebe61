package io.ashlar.metadata.codec;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.proto.Members;

/** Encodes and decodes changes of in-sync sets, in commands and in events. */
final class MemberCodec {

    private MemberCodec() {}

    static Members.MemberChange encode(Command.MemberChange change) {
        Members.MemberChange.Builder p =
                Members.MemberChange.newBuilder()
                        .setExtent(change.extent().value())
                        .setEpoch(change.epoch())
                        .setSetVersion(change.setVersion());
        switch (change) {
            case Command.Activate a ->
                    p.getActivateBuilder()
                            .addAllKeep(ExtentCodec.mirrors(a.keep()))
                            .setFirstSeq(a.firstSeq())
                            .setLossy(a.lossy());
            case Command.RemoveMember r -> p.getRemoveBuilder().setMirror(r.mirror().value());
            case Command.AddMember a -> p.getAddBuilder().setMirror(a.mirror().value());
            case Command.RecordLossTold t ->
                    p.getLossToldBuilder().setLosses(t.losses()).setPublication(t.publication());
        }
        return p.build();
    }

    static Command.MemberChange decode(Members.MemberChange p) {
        ExtentId extent = new ExtentId(p.getExtent());
        long epoch = p.getEpoch();
        long version = p.getSetVersion();
        return switch (p.getKindCase()) {
            case ACTIVATE ->
                    new Command.Activate(
                            extent,
                            epoch,
                            version,
                            ExtentCodec.mirrorIds(p.getActivate().getKeepList()),
                            p.getActivate().getFirstSeq(),
                            p.getActivate().getLossy());
            case REMOVE ->
                    new Command.RemoveMember(
                            extent, epoch, version, new MirrorId(p.getRemove().getMirror()));
            case ADD ->
                    new Command.AddMember(
                            extent, epoch, version, new MirrorId(p.getAdd().getMirror()));
            case LOSS_TOLD ->
                    new Command.RecordLossTold(
                            extent,
                            epoch,
                            version,
                            p.getLossTold().getLosses(),
                            p.getLossTold().getPublication());
            case KIND_NOT_SET -> throw Parsing.unknownKind("member change");
        };
    }
}
