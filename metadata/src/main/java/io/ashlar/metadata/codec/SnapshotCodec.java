package io.ashlar.metadata.codec;

import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Requests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Encodes and decodes the commands, events and answers of snapshots. */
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

    static Query decode(Requests.ListSnapshots p) {
        Optional<SnapshotKey> after =
                p.getAfterSnapshot() == 0
                        ? Optional.empty()
                        : Optional.of(
                                new SnapshotKey(
                                        new VolumeId(p.getAfterVolume()),
                                        new SnapshotId(p.getAfterSnapshot())));
        return new Query.ListSnapshots(p.getName(), after, p.getMost());
    }

    static Requests.PlanSnapshots encode(Command.PlanSnapshots c) {
        Requests.PlanSnapshots.Builder p =
                Requests.PlanSnapshots.newBuilder()
                        .setRequest(IdCodec.uuid(c.request()))
                        .setAtMillis(c.atMillis())
                        .setTogether(c.together());
        c.snapshots().forEach(s -> p.addSnapshotsBuilder().setVolume(s.volume()).setName(s.name()));
        return p.build();
    }

    static Command decode(Requests.PlanSnapshots p) {
        return new Command.PlanSnapshots(
                IdCodec.uuid(p.getRequest()),
                p.getSnapshotsList().stream()
                        .map(s -> new Command.WantedSnapshot(s.getVolume(), s.getName()))
                        .toList(),
                p.getAtMillis(),
                p.getTogether());
    }

    static Requests.AdvanceSnapshot encode(Command.AdvanceSnapshot c) {
        return Requests.AdvanceSnapshot.newBuilder()
                .setVolume(c.volume().value())
                .setSnapshot(c.snapshot().value())
                .setEpoch(c.epoch())
                .setStage(RowCodec.encode(c.stage()))
                .build();
    }

    static Command decode(Requests.AdvanceSnapshot p) {
        return new Command.AdvanceSnapshot(
                new VolumeId(p.getVolume()),
                new SnapshotId(p.getSnapshot()),
                p.getEpoch(),
                RowCodec.decode(p.getStage()));
    }

    static Requests.GiveUpSnapshot encode(Command.GiveUpSnapshot c) {
        return Requests.GiveUpSnapshot.newBuilder()
                .setVolume(c.volume().value())
                .setSnapshot(c.snapshot().value())
                .setReason(c.reason())
                .build();
    }

    static Command decode(Requests.GiveUpSnapshot p) {
        return new Command.GiveUpSnapshot(
                new VolumeId(p.getVolume()), new SnapshotId(p.getSnapshot()), p.getReason());
    }

    static Requests.TakenSnapshot encode(Command.SnapshotTaken c) {
        return Requests.TakenSnapshot.newBuilder()
                .setVolume(c.volume().value())
                .setSnapshot(c.snapshot().value())
                .setEpoch(c.epoch())
                .addAllCuts(RowCodec.cuts(c.cuts()))
                .build();
    }

    static Command decode(Requests.TakenSnapshot p) {
        return new Command.SnapshotTaken(
                new VolumeId(p.getVolume()),
                new SnapshotId(p.getSnapshot()),
                p.getEpoch(),
                RowCodec.places(p.getCutsList()));
    }

    static Requests.CloneSnapshot encode(Command.CloneSnapshot c) {
        return Requests.CloneSnapshot.newBuilder()
                .setRequest(IdCodec.uuid(c.request()))
                .setVolume(c.volume())
                .setSnapshot(c.snapshot())
                .setName(c.name())
                .setSizeBytes(c.sizeBytes())
                .setPolicy(IdCodec.policy(c.policy()))
                .addAllLabels(NamingCodec.encode(c.labels()))
                .build();
    }

    static Command decode(Requests.CloneSnapshot p) {
        return new Command.CloneSnapshot(
                IdCodec.uuid(p.getRequest()),
                p.getVolume(),
                p.getSnapshot(),
                p.getName(),
                p.getSizeBytes(),
                IdCodec.policy(p.getPolicy()),
                NamingCodec.labels(p.getLabelsList()));
    }

    static Events.SnapshotsPlanned encode(Event.SnapshotsPlanned e) {
        return Events.SnapshotsPlanned.newBuilder()
                .setRequest(IdCodec.uuid(e.request()))
                .setNextVolume(e.expected().nextVolume())
                .setNextExtent(e.expected().nextExtent())
                .setNextMirror(e.expected().nextMirror())
                .addAllSnapshots(e.snapshots().stream().map(RowCodec::encode).toList())
                .build();
    }

    static Event decode(Events.SnapshotsPlanned p) {
        return new Event.SnapshotsPlanned(
                IdCodec.uuid(p.getRequest()),
                new Counters(p.getNextVolume(), p.getNextExtent(), p.getNextMirror()),
                p.getSnapshotsList().stream().map(RowCodec::decode).toList());
    }

    static Events.SnapshotTaken encode(Event.SnapshotTaken e) {
        return Events.SnapshotTaken.newBuilder()
                .setVolume(e.volume().value())
                .setSnapshot(e.snapshot().value())
                .setEpoch(e.epoch())
                .addAllCuts(RowCodec.cuts(e.cuts()))
                .setSizeBytes(e.sizeBytes())
                .build();
    }

    static Event decode(Events.SnapshotTaken p) {
        return new Event.SnapshotTaken(
                new VolumeId(p.getVolume()),
                new SnapshotId(p.getSnapshot()),
                p.getEpoch(),
                RowCodec.places(p.getCutsList()),
                p.getSizeBytes());
    }

    static Events.SnapshotAdvanced encode(Event.SnapshotAdvanced e) {
        return Events.SnapshotAdvanced.newBuilder()
                .setVolume(e.volume().value())
                .setSnapshot(e.snapshot().value())
                .setEpoch(e.epoch())
                .setStage(RowCodec.encode(e.stage()))
                .build();
    }

    static Event decode(Events.SnapshotAdvanced p) {
        return new Event.SnapshotAdvanced(
                new VolumeId(p.getVolume()),
                new SnapshotId(p.getSnapshot()),
                p.getEpoch(),
                RowCodec.decode(p.getStage()));
    }

    static Events.SnapshotGivenUp encode(Event.SnapshotGivenUp e) {
        return Events.SnapshotGivenUp.newBuilder()
                .setVolume(e.volume().value())
                .setSnapshot(e.snapshot().value())
                .setReason(e.reason())
                .build();
    }

    static Event decode(Events.SnapshotGivenUp p) {
        return new Event.SnapshotGivenUp(
                new VolumeId(p.getVolume()), new SnapshotId(p.getSnapshot()), p.getReason());
    }

    static Requests.MirrorsOn encode(Answer.MirrorsOn a) {
        Requests.MirrorsOn.Builder p =
                Requests.MirrorsOn.newBuilder()
                        .addAllMirrors(IdCodec.mirrors(a.mirrors()))
                        .setNextMirrorId(a.knownMirrors().below())
                        .addAllSparedMirrors(RowCodec.encode(a.knownMirrors().but()))
                        .setNextSnapshotId(a.knownSnapshots().below())
                        .addAllSparedSnapshots(RowCodec.encode(a.knownSnapshots().but()))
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

    static Answer decode(Requests.MirrorsOn p) {
        return new Answer.MirrorsOn(
                IdCodec.mirrorIds(p.getMirrorsList()),
                new KnownIds(p.getNextMirrorId(), RowCodec.ranges(p.getSparedMirrorsList())),
                decode(p.getSnapshotsList()),
                new KnownIds(p.getNextSnapshotId(), RowCodec.ranges(p.getSparedSnapshotsList())),
                p.getSnapshotsEnded(),
                p.getMirrorsGone(),
                decode(p.getEndedList()));
    }

    private static Map<VolumeId, Set<SnapshotId>> decode(List<Requests.SnapshotsOf> snapshots) {
        return snapshots.stream()
                .collect(
                        Collectors.toMap(
                                of -> new VolumeId(of.getVolume()),
                                of ->
                                        of.getSnapshotsList().stream()
                                                .map(SnapshotId::new)
                                                .collect(Collectors.toSet())));
    }
}
