package io.ashlar.metadata.codec;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.MoveView;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.util.List;

/**
 * Converts moves of mirrors, and the balancer's commands, events and answers, to and from protobuf.
 */
final class BalanceCodec {

    private BalanceCodec() {}

    /** A reason that only a later version knows is treated as an operator's request. */
    private static MirrorMove.Reason reason(int ordinal) {
        List<MirrorMove.Reason> known = List.of(MirrorMove.Reason.values());
        return ordinal >= 0 && ordinal < known.size()
                ? known.get(ordinal)
                : MirrorMove.Reason.OPERATOR;
    }

    private static int number(MirrorMove.Reason reason) {
        return List.of(MirrorMove.Reason.values()).indexOf(reason);
    }

    static Rows.MirrorMove encode(MirrorMove move) {
        return Rows.MirrorMove.newBuilder()
                .setFrom(move.from().value())
                .setTo(move.to().value())
                .setReason(number(move.reason()))
                .setBytes(move.bytes())
                .build();
    }

    static MirrorMove decode(Rows.MirrorMove p) {
        return new MirrorMove(
                new MirrorId(p.getFrom()),
                new MirrorId(p.getTo()),
                reason(p.getReason()),
                p.getBytes());
    }

    static Requests.MoveMirrors encode(Command.MoveMirrors c) {
        return Requests.MoveMirrors.newBuilder()
                .addAllMirrors(IdCodec.mirrors(c.mirrors()))
                .addAllTargets(c.targets().stream().map(id -> IdCodec.device(id)).toList())
                .setReason(number(c.reason()))
                .build();
    }

    static Command decode(Requests.MoveMirrors p) {
        return new Command.MoveMirrors(
                IdCodec.mirrorIds(p.getMirrorsList()),
                p.getTargetsList().stream().map(id -> IdCodec.device(id)).toList(),
                reason(p.getReason()));
    }

    static Requests.DrainDevice encode(Command.DrainDevice c) {
        return Requests.DrainDevice.newBuilder()
                .setServer(c.server().name())
                .setDevice(IdCodec.device(c.device()))
                .setDraining(c.draining())
                .build();
    }

    static Command decode(Requests.DrainDevice p) {
        return new Command.DrainDevice(
                new ServerId(p.getServer()), IdCodec.device(p.getDevice()), p.getDraining());
    }

    static Events.MovesStarted encode(Event.MovesStarted e) {
        Events.MovesStarted.Builder p =
                Events.MovesStarted.newBuilder()
                        .setNextVolume(e.expected().nextVolume())
                        .setNextExtent(e.expected().nextExtent())
                        .setNextMirror(e.expected().nextMirror())
                        .setReason(number(e.reason()));
        e.starts()
                .forEach(start ->
                        p.addStartsBuilder()
                                .setPlanVersion(start.planVersion())
                                .setFrom(start.from().value())
                                .setAdded(RowCodec.encode(start.added()))
                                .setBytes(start.bytes()));
        return p.build();
    }

    static Event decode(Events.MovesStarted p) {
        return new Event.MovesStarted(
                new Counters(p.getNextVolume(), p.getNextExtent(), p.getNextMirror()),
                reason(p.getReason()),
                p.getStartsList().stream()
                        .map(start ->
                                new Event.MovesStarted.Start(
                                        start.getPlanVersion(),
                                        new MirrorId(start.getFrom()),
                                        RowCodec.decode(start.getAdded()),
                                        start.getBytes()))
                        .toList());
    }

    static Events.DeviceDraining encode(Event.DeviceDraining e) {
        return Events.DeviceDraining.newBuilder()
                .setDevice(IdCodec.device(e.device()))
                .setDraining(e.draining())
                .build();
    }

    static Event decode(Events.DeviceDraining p) {
        return new Event.DeviceDraining(IdCodec.device(p.getDevice()), p.getDraining());
    }

    static Requests.Balance encode(Answer.Balance a) {
        Requests.Balance.Builder p =
                Requests.Balance.newBuilder()
                        .setEnabled(a.enabled())
                        .setPause(a.pause())
                        .setSpread(a.spread());
        a.running().forEach(move -> p.addRunning(encode(move)));
        a.planned().forEach(move -> p.addPlanned(encode(move)));
        a.problems().forEach(problem -> p.addProblems(ReportCodec.encode(problem)));
        return p.build();
    }

    static Answer decode(Requests.Balance p) {
        return new Answer.Balance(
                p.getEnabled(),
                p.getPause(),
                p.getSpread(),
                p.getRunningList().stream().map(BalanceCodec::decode).toList(),
                p.getPlannedList().stream().map(BalanceCodec::decode).toList(),
                p.getProblemsList().stream().map(ReportCodec::decode).toList());
    }

    private static Requests.MoveView encode(MoveView move) {
        return Requests.MoveView.newBuilder()
                .setVolume(move.volume())
                .setExtent(move.extent())
                .setSource(IdCodec.device(move.source()))
                .setTarget(IdCodec.device(move.target()))
                .setReason(number(move.reason()))
                .setBytes(move.bytes())
                .setCopiedBytes(move.copiedBytes())
                .build();
    }

    private static MoveView decode(Requests.MoveView p) {
        return new MoveView(
                p.getVolume(),
                p.getExtent(),
                IdCodec.device(p.getSource()),
                IdCodec.device(p.getTarget()),
                reason(p.getReason()),
                p.getBytes(),
                p.getCopiedBytes());
    }
}
