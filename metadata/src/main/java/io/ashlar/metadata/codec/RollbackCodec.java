package io.ashlar.metadata.codec;

import io.ashlar.common.id.ExtentId;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.proto.Rows;
import java.util.List;

/** Encodes and decodes the values that are used to detect rolled-back devices and mirrors. */
final class RollbackCodec {
    private RollbackCodec() {}

    static Rows.FlushedPosition encode(FlushedPosition position) {
        return Rows.FlushedPosition.newBuilder()
                .setEpoch(position.epoch())
                .setSeq(position.seq())
                .build();
    }

    static FlushedPosition decode(Rows.FlushedPosition p) {
        return new FlushedPosition(p.getEpoch(), p.getSeq());
    }

    static Rows.DeviceGeneration encode(DeviceGeneration generation) {
        return Rows.DeviceGeneration.newBuilder()
                .setNumber(generation.number())
                .setToken(generation.token())
                .build();
    }

    static DeviceGeneration decode(Rows.DeviceGeneration p) {
        return new DeviceGeneration(p.getNumber(), p.getToken());
    }

    static List<Rows.ExtentFlush> encodeFlushes(List<ExtentFlush> flushes) {
        return flushes.stream()
                .map(flush ->
                        Rows.ExtentFlush.newBuilder()
                                .setExtent(flush.extent().value())
                                .setLeaseEpoch(flush.leaseEpoch())
                                .setPosition(encode(flush.position()))
                                .build())
                .toList();
    }

    static List<ExtentFlush> decodeFlushes(List<Rows.ExtentFlush> flushes) {
        return flushes.stream()
                .map(p ->
                        new ExtentFlush(
                                new ExtentId(p.getExtent()),
                                p.getLeaseEpoch(),
                                decode(p.getPosition())))
                .toList();
    }
}
