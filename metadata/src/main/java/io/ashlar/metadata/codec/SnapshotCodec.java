package io.ashlar.metadata.codec;

import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Encodes and decodes the query for snapshots, and the list of a server's mirrors and snapshots.
 */
final class SnapshotCodec {

    private SnapshotCodec() {}

    static Requests.ListSnapshots encode(Query.ListSnapshots q) {
        Requests.ListSnapshots.Builder p =
                Requests.ListSnapshots.newBuilder().setName(q.name()).setMost(q.most());
        q.after()
                .ifPresent(key ->
                        p.setAfterVolume(key.volume().value())
                                .setAfterSnapshot(key.snapshot().value()));
        return p.build();
    }

    static Query.ListSnapshots decode(Requests.ListSnapshots p) {
        Optional<SnapshotKey> after =
                p.getAfterSnapshot() == 0
                        ? Optional.empty()
                        : Optional.of(
                                new SnapshotKey(
                                        new VolumeId(p.getAfterVolume()),
                                        new SnapshotId(p.getAfterSnapshot())));
        return new Query.ListSnapshots(p.getName(), after, p.getMost());
    }

    static Requests.MirrorsOn encode(Answer.MirrorsOn a) {
        Requests.MirrorsOn.Builder p =
                Requests.MirrorsOn.newBuilder()
                        .addAllMirrors(ExtentCodec.mirrors(a.mirrors()))
                        .setNextMirrorId(a.knownMirrors().below())
                        .addAllSparedMirrors(encodeRanges(a.knownMirrors().but()))
                        .setNextSnapshotId(a.knownSnapshots().below())
                        .addAllSparedSnapshots(encodeRanges(a.knownSnapshots().but()))
                        .setSnapshotsEnded(a.snapshotsEnded())
                        .setMirrorsGone(a.mirrorsGone());
        return p.addAllSnapshots(encode(a.snapshots())).addAllEnded(encode(a.ended())).build();
    }

    private static List<Requests.SnapshotsOf> encode(Map<VolumeId, Set<SnapshotId>> snapshots) {
        return snapshots.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(of -> encode(of.getKey(), of.getValue()))
                .toList();
    }

    private static Requests.SnapshotsOf encode(VolumeId volume, Set<SnapshotId> snapshots) {
        List<Long> ids = snapshots.stream().sorted().map(SnapshotId::value).toList();
        return Requests.SnapshotsOf.newBuilder()
                .setVolume(volume.value())
                .addAllSnapshots(ids)
                .build();
    }

    static Answer.MirrorsOn decode(Requests.MirrorsOn p) {
        return new Answer.MirrorsOn(
                ExtentCodec.mirrorIds(p.getMirrorsList()),
                new KnownIds(p.getNextMirrorId(), ranges(p.getSparedMirrorsList())),
                decode(p.getSnapshotsList()),
                new KnownIds(p.getNextSnapshotId(), ranges(p.getSparedSnapshotsList())),
                p.getSnapshotsEnded(),
                p.getMirrorsGone(),
                decode(p.getEndedList()));
    }

    private static Map<VolumeId, Set<SnapshotId>> decode(List<Requests.SnapshotsOf> snapshots) {
        return snapshots.stream()
                .collect(
                        Collectors.toUnmodifiableMap(
                                of -> new VolumeId(of.getVolume()),
                                of ->
                                        of.getSnapshotsList().stream()
                                                .map(SnapshotId::new)
                                                .collect(Collectors.toSet())));
    }

    private static List<Rows.IdRange> encodeRanges(List<KnownIds.Range> ranges) {
        return ranges.stream()
                .map(range -> RecordMapper.encode(range, Rows.IdRange.class))
                .toList();
    }

    private static List<KnownIds.Range> ranges(List<Rows.IdRange> ranges) {
        return ranges.stream().map(p -> RecordMapper.decode(p, KnownIds.Range.class)).toList();
    }
}
