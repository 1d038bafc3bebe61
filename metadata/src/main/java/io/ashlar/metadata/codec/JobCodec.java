package io.ashlar.metadata.codec;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.proto.Rows;

/** Encodes and decodes the rows of the jobs, runners and backups tables. */
public final class JobCodec {
    private JobCodec() {}

    /** Converts to protobuf. */
    public static Rows.JobRow encode(JobRow row) {
        return Rows.JobRow.newBuilder()
                .setId(row.id())
                .addAllVolumes(row.volumes().stream().map(VolumeId::value).toList())
                .setEverySeconds(row.recurrence().every().seconds())
                .setAtSeconds(row.recurrence().atSeconds())
                .setState(encode(row.state()))
                .setBackup(encode(row.task()))
                .build();
    }

    /** Converts from protobuf. */
    public static JobRow decode(Rows.JobRow p) {
        BackupTask task =
                switch (p.getTaskCase()) {
                    case BACKUP -> decode(p.getBackup());
                    case TASK_NOT_SET -> throw Parsing.unknownKind("job");
                };
        return new JobRow(
                p.getId(),
                p.getVolumesList().stream().map(VolumeId::new).toList(),
                new Recurrence(new Period(p.getEverySeconds()), p.getAtSeconds()),
                task,
                decode(p.getState()));
    }

    private static Rows.JobState encode(JobState state) {
        return Rows.JobState.newBuilder()
                .setEpoch(state.epoch())
                .setRunner(state.runner())
                .setRunnerName(state.runnerName())
                .setRequested(state.requested())
                .setCreatedMillis(state.createdMillis())
                .setStartedMillis(state.startedMillis())
                .setSucceededMillis(state.succeededMillis())
                .setFailures(state.failures())
                .setFailure(state.failure())
                .build();
    }

    private static JobState decode(Rows.JobState p) {
        return new JobState(
                p.getEpoch(),
                p.getRunner(),
                p.getRunnerName(),
                p.getRequested(),
                p.getCreatedMillis(),
                p.getStartedMillis(),
                p.getSucceededMillis(),
                p.getFailures(),
                p.getFailure());
    }

    static Rows.BackupTask encode(BackupTask task) {
        return Rows.BackupTask.newBuilder()
                .setStore(task.store())
                .setKeyFile(task.keyFile())
                .setKeepLast(task.keep().last())
                .setKeepHourly(task.keep().hourly())
                .setKeepDaily(task.keep().daily())
                .setKeepWeekly(task.keep().weekly())
                .setKeepMonthly(task.keep().monthly())
                .build();
    }

    static BackupTask decode(Rows.BackupTask p) {
        return new BackupTask(
                p.getStore(),
                p.getKeyFile(),
                new BackupTask.Keep(
                        p.getKeepLast(),
                        p.getKeepHourly(),
                        p.getKeepDaily(),
                        p.getKeepWeekly(),
                        p.getKeepMonthly()));
    }

    /** Converts to protobuf. */
    public static Rows.RunnerRow encode(RunnerRow row) {
        return Rows.RunnerRow.newBuilder()
                .setId(row.id())
                .setName(row.name())
                .setJob(row.job())
                .build();
    }

    /** Converts from protobuf. */
    public static RunnerRow decode(Rows.RunnerRow p) {
        return new RunnerRow(p.getId(), p.getName(), p.getJob());
    }

    /** Converts to protobuf. */
    public static Rows.BackupRow encode(BackupRow row) {
        return Rows.BackupRow.newBuilder()
                .setVolume(row.volume().value())
                .setSnapshot(row.snapshot().value())
                .setAtMillis(row.atMillis())
                .setStore(row.store())
                .setName(row.name())
                .build();
    }

    /** Converts from protobuf. */
    public static BackupRow decode(Rows.BackupRow p) {
        return new BackupRow(
                new VolumeId(p.getVolume()),
                new SnapshotId(p.getSnapshot()),
                p.getAtMillis(),
                p.getStore(),
                p.getName());
    }
}
