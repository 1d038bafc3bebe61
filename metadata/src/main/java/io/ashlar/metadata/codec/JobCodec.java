package io.ashlar.metadata.codec;

import io.ashlar.common.config.Period;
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
                .setState(RecordMapper.encode(row.state(), Rows.JobState.class))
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
                RecordMapper.decode(p.getState(), JobState.class));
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
        return RecordMapper.encode(row, Rows.RunnerRow.class);
    }

    /** Converts from protobuf. */
    public static RunnerRow decode(Rows.RunnerRow p) {
        return RecordMapper.decode(p, RunnerRow.class);
    }

    /** Converts to protobuf. */
    public static Rows.BackupRow encode(BackupRow row) {
        return RecordMapper.encode(row, Rows.BackupRow.class);
    }

    /** Converts from protobuf. */
    public static BackupRow decode(Rows.BackupRow p) {
        return RecordMapper.decode(p, BackupRow.class);
    }
}
