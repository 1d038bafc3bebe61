package io.ashlar.metadata.codec;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.proto.internal.Space;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Encodes and decodes a server's demand for space, and what the leader grants it. */
final class SpaceCodec {

    private SpaceCodec() {}

    static Space.SpaceDemand encode(SpaceDemand demand) {
        Space.SpaceDemand.Builder p = Space.SpaceDemand.newBuilder();
        for (SpaceDemand.Flatten flatten : demand.flattens()) {
            p.addFlattensBuilder()
                    .setVolume(flatten.volume().value())
                    .addAllBytesByExtent(flatten.bytesByExtent())
                    .setRunning(flatten.running());
        }
        for (SpaceDemand.RefusedCopy copy : demand.refused()) {
            p.addRefusedBuilder().setMirror(copy.mirror().value()).setFirst(copy.first());
        }
        return p.build();
    }

    static SpaceDemand decode(Space.SpaceDemand p) {
        return new SpaceDemand(
                p.getFlattensList().stream()
                        .map(f ->
                                new SpaceDemand.Flatten(
                                        new VolumeId(f.getVolume()),
                                        f.getBytesByExtentList(),
                                        f.getRunning()))
                        .toList(),
                p.getRefusedList().stream()
                        .map(r ->
                                new SpaceDemand.RefusedCopy(
                                        new MirrorId(r.getMirror()), r.getFirst()))
                        .toList());
    }

    static Space.SpaceGrants encode(Answer.Space space) {
        Space.SpaceGrants.Builder p = Space.SpaceGrants.newBuilder();
        for (MirrorReservation reservation : space.reservations()) {
            p.addReservationsBuilder()
                    .setDevice(IdCodec.device(reservation.device()))
                    .setMirror(reservation.mirror().value())
                    .setTotalBytes(reservation.totalBytes())
                    .setRemainingBytes(reservation.remainingBytes());
        }
        new TreeMap<>(space.flattens())
                .forEach((volume, headroom) ->
                        p.addFlattensBuilder()
                                .setVolume(volume.value())
                                .setHeadroomBytes(headroom));
        return p.build();
    }

    static Answer.Space decode(Space.SpaceGrants p) {
        Map<VolumeId, Long> flattens = new HashMap<>();
        p.getFlattensList()
                .forEach(f -> flattens.put(new VolumeId(f.getVolume()), f.getHeadroomBytes()));
        return new Answer.Space(
                p.getReservationsList().stream()
                        .map(r ->
                                new MirrorReservation(
                                        IdCodec.device(r.getDevice()),
                                        new MirrorId(r.getMirror()),
                                        r.getTotalBytes(),
                                        r.getRemainingBytes()))
                        .toList(),
                flattens);
    }
}
