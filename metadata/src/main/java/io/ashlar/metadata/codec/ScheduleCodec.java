package io.ashlar.metadata.codec;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Requests;

/** Encodes and decodes the commands and events of snapshot schedules. */
final class ScheduleCodec {

    private ScheduleCodec() {}

    static Requests.SetSchedule encode(Command.SetSchedule c) {
        return Requests.SetSchedule.newBuilder()
                .addAllVolumes(c.volumes())
                .setEverySeconds(c.every().seconds())
                .setAtSeconds(c.atSeconds())
                .setKeep(c.keep())
                .build();
    }

    static Command decode(Requests.SetSchedule p) {
        return new Command.SetSchedule(
                p.getVolumesList(), new Period(p.getEverySeconds()), p.getAtSeconds(), p.getKeep());
    }

    static Events.ScheduleSet encode(Event.ScheduleSet e) {
        return Events.ScheduleSet.newBuilder()
                .setNextVolume(e.expected().nextVolume())
                .setNextExtent(e.expected().nextExtent())
                .setNextMirror(e.expected().nextMirror())
                .setSchedule(RowCodec.encode(e.schedule()))
                .build();
    }

    static Event decode(Events.ScheduleSet p) {
        return new Event.ScheduleSet(
                new Counters(p.getNextVolume(), p.getNextExtent(), p.getNextMirror()),
                RowCodec.decode(p.getSchedule()));
    }

    static Events.ScheduleFired encode(Event.ScheduleFired e) {
        return Events.ScheduleFired.newBuilder()
                .setSchedule(e.schedule())
                .setMoment(e.moment())
                .setNextVolume(e.expected().nextVolume())
                .setNextExtent(e.expected().nextExtent())
                .setNextMirror(e.expected().nextMirror())
                .addAllSnapshots(e.snapshots().stream().map(RowCodec::encode).toList())
                .build();
    }

    static Event decode(Events.ScheduleFired p) {
        return new Event.ScheduleFired(
                p.getSchedule(),
                p.getMoment(),
                new Counters(p.getNextVolume(), p.getNextExtent(), p.getNextMirror()),
                p.getSnapshotsList().stream().map(RowCodec::decode).toList());
    }

    static Event decode(Events.SnapshotExpired p) {
        return new Event.SnapshotExpired(
                new VolumeId(p.getVolume()), new SnapshotId(p.getSnapshot()), p.getDevice());
    }
}
