package io.ashlar.metadata.codec;

import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.proto.Events;

/** Encodes and decodes the events of jobs and runners. */
final class JobEventCodec {
    private JobEventCodec() {}

    static Events.JobSet encode(Event.JobSet e) {
        return Events.JobSet.newBuilder()
                .setNextVolume(e.expected().nextVolume())
                .setNextExtent(e.expected().nextExtent())
                .setNextMirror(e.expected().nextMirror())
                .setJob(JobCodec.encode(e.job()))
                .build();
    }

    static Event decode(Events.JobSet p) {
        return new Event.JobSet(
                new Counters(p.getNextVolume(), p.getNextExtent(), p.getNextMirror()),
                JobCodec.decode(p.getJob()));
    }

    static Events.JobStarted encode(Event.JobStarted e) {
        return Events.JobStarted.newBuilder()
                .setJob(e.job())
                .setEpoch(e.epoch())
                .setRunner(e.runner())
                .setAtMillis(e.atMillis())
                .setNextVolume(e.expected().nextVolume())
                .setNextExtent(e.expected().nextExtent())
                .setNextMirror(e.expected().nextMirror())
                .addAllSnapshots(e.snapshots().stream().map(RowCodec::encode).toList())
                .build();
    }

    static Event decode(Events.JobStarted p) {
        return new Event.JobStarted(
                p.getJob(),
                p.getEpoch(),
                p.getRunner(),
                p.getAtMillis(),
                new Counters(p.getNextVolume(), p.getNextExtent(), p.getNextMirror()),
                p.getSnapshotsList().stream().map(RowCodec::decode).toList());
    }

    static Events.JobRemoved encode(Event.JobRemoved e) {
        return Events.JobRemoved.newBuilder().setJob(e.job()).build();
    }

    static Event decode(Events.JobRemoved p) {
        return new Event.JobRemoved(p.getJob());
    }

    static Events.JobRequested encode(Event.JobRequested e) {
        return Events.JobRequested.newBuilder().setJob(e.job()).setEpoch(e.epoch()).build();
    }

    static Event decode(Events.JobRequested p) {
        return new Event.JobRequested(p.getJob(), p.getEpoch());
    }

    static Events.JobNotStarted encode(Event.JobNotStarted e) {
        return Events.JobNotStarted.newBuilder()
                .setJob(e.job())
                .setEpoch(e.epoch())
                .setAtMillis(e.atMillis())
                .setReason(e.reason())
                .build();
    }

    static Event decode(Events.JobNotStarted p) {
        return new Event.JobNotStarted(p.getJob(), p.getEpoch(), p.getAtMillis(), p.getReason());
    }

    static Events.JobEnded encode(Event.JobEnded e) {
        return Events.JobEnded.newBuilder()
                .setJob(e.job())
                .setEpoch(e.epoch())
                .setComplete(e.complete())
                .setFailure(e.failure())
                .build();
    }

    static Event decode(Events.JobEnded p) {
        return new Event.JobEnded(p.getJob(), p.getEpoch(), p.getComplete(), p.getFailure());
    }

    static Events.BackupRecorded encode(Event.BackupRecorded e) {
        return Events.BackupRecorded.newBuilder()
                .setBackup(JobCodec.encode(e.backup()))
                .setJob(e.job())
                .setEpoch(e.epoch())
                .build();
    }

    static Event decode(Events.BackupRecorded p) {
        return new Event.BackupRecorded(JobCodec.decode(p.getBackup()), p.getJob(), p.getEpoch());
    }

    static Events.RunnerRegistered encode(Event.RunnerRegistered e) {
        return Events.RunnerRegistered.newBuilder().setRunner(e.runner()).setName(e.name()).build();
    }

    static Event decode(Events.RunnerRegistered p) {
        return new Event.RunnerRegistered(p.getRunner(), p.getName());
    }

    static Events.RunnerRemoved encode(Event.RunnerRemoved e) {
        return Events.RunnerRemoved.newBuilder()
                .setRunner(e.runner())
                .setFailure(e.failure())
                .build();
    }

    static Event decode(Events.RunnerRemoved p) {
        return new Event.RunnerRemoved(p.getRunner(), p.getFailure());
    }
}
