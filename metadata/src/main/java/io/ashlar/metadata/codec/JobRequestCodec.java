package io.ashlar.metadata.codec;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.proto.Requests;

/** Encodes and decodes the commands, queries and answers of jobs and runners. */
final class JobRequestCodec {
    private JobRequestCodec() {}

    static Requests.SetJob encode(Command.SetJob c) {
        return Requests.SetJob.newBuilder()
                .addAllVolumes(c.volumes())
                .setEverySeconds(c.recurrence().every().seconds())
                .setAtSeconds(c.recurrence().atSeconds())
                .setAtMillis(c.atMillis())
                .setBackup(JobCodec.encode(c.task()))
                .build();
    }

    static Command decode(Requests.SetJob p) {
        if (!p.hasBackup()) {
            throw Parsing.unknownKind("job");
        }
        return new Command.SetJob(
                p.getVolumesList(),
                new Recurrence(new Period(p.getEverySeconds()), p.getAtSeconds()),
                JobCodec.decode(p.getBackup()),
                p.getAtMillis());
    }

    static Requests.RemoveJob encode(Command.RemoveJob c) {
        return Requests.RemoveJob.newBuilder().setJob(c.job()).build();
    }

    static Command decode(Requests.RemoveJob p) {
        return new Command.RemoveJob(p.getJob());
    }

    static Requests.RequestJob encode(Command.RequestJob c) {
        return Requests.RequestJob.newBuilder().setJob(c.job()).setEpoch(c.epoch()).build();
    }

    static Command decode(Requests.RequestJob p) {
        return new Command.RequestJob(p.getJob(), p.getEpoch());
    }

    static Requests.StartJob encode(Command.StartJob c) {
        return Requests.StartJob.newBuilder()
                .setJob(c.job())
                .setEpoch(c.epoch())
                .setRunner(c.runner())
                .setNow(c.now())
                .build();
    }

    static Command decode(Requests.StartJob p) {
        return new Command.StartJob(p.getJob(), p.getEpoch(), p.getRunner(), p.getNow());
    }

    static Requests.EndJob encode(Command.EndJob c) {
        return Requests.EndJob.newBuilder()
                .setJob(c.job())
                .setEpoch(c.epoch())
                .setComplete(c.complete())
                .setFailure(c.failure())
                .build();
    }

    static Command decode(Requests.EndJob p) {
        return new Command.EndJob(p.getJob(), p.getEpoch(), p.getComplete(), p.getFailure());
    }

    static Requests.RecordBackup encode(Command.RecordBackup c) {
        return Requests.RecordBackup.newBuilder()
                .setBackup(JobCodec.encode(c.backup()))
                .setJob(c.job())
                .setEpoch(c.epoch())
                .build();
    }

    static Command decode(Requests.RecordBackup p) {
        return new Command.RecordBackup(JobCodec.decode(p.getBackup()), p.getJob(), p.getEpoch());
    }

    static Requests.RegisterRunner encode(Command.RegisterRunner c) {
        return Requests.RegisterRunner.newBuilder().setRunner(c.runner()).setName(c.name()).build();
    }

    static Command decode(Requests.RegisterRunner p) {
        return new Command.RegisterRunner(p.getRunner(), p.getName());
    }

    static Requests.RemoveRunner encode(Command.RemoveRunner c) {
        return Requests.RemoveRunner.newBuilder()
                .setRunner(c.runner())
                .setExpired(c.expired())
                .build();
    }

    static Command decode(Requests.RemoveRunner p) {
        return new Command.RemoveRunner(p.getRunner(), p.getExpired());
    }

    static Requests.RunnerHeartbeat encode(Query.RunnerHeartbeat q) {
        return Requests.RunnerHeartbeat.newBuilder()
                .setRunner(q.runner())
                .setBusy(q.busy())
                .build();
    }

    static Query decode(Requests.RunnerHeartbeat p) {
        return new Query.RunnerHeartbeat(p.getRunner(), p.getBusy());
    }

    static Requests.ListJobs encode(Query.ListJobs q) {
        return Requests.ListJobs.newBuilder()
                .addAllVolumes(q.volumes().stream().map(VolumeId::value).toList())
                .build();
    }

    static Query decode(Requests.ListJobs p) {
        return new Query.ListJobs(p.getVolumesList().stream().map(VolumeId::new).toList());
    }

    static Requests.Jobs encode(Answer.Jobs a) {
        return Requests.Jobs.newBuilder()
                .addAllJobs(a.jobs().stream().map(JobCodec::encode).toList())
                .addAllRunners(a.runners().stream().map(JobCodec::encode).toList())
                .addAllBackups(a.backups().stream().map(JobCodec::encode).toList())
                .setNowMillis(a.nowMillis())
                .build();
    }

    static Answer decode(Requests.Jobs p) {
        return new Answer.Jobs(
                p.getJobsList().stream().map(JobCodec::decode).toList(),
                p.getRunnersList().stream().map(JobCodec::decode).toList(),
                p.getBackupsList().stream().map(JobCodec::decode).toList(),
                p.getNowMillis());
    }
}
