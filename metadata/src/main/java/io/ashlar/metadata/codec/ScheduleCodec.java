package io.ashlar.metadata.codec;

import com.google.protobuf.MessageLite;
import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.replication.settings.MemberSchedule;
import io.ashlar.metadata.proto.CalendarMessages;
import io.ashlar.metadata.proto.Drills;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.ReplicationRows;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import io.ashlar.metadata.proto.Selectors;
import java.util.List;
import java.util.Optional;

/**
 * Maps schedules to their messages. Each release added a message for its new setting, and stored
 * logs and tables have them all. A row's message has fields for the early settings, and the field
 * {@code settings} only if those cannot hold everything, so a new setting needs no code here.
 */
final class ScheduleCodec {

    private ScheduleCodec() {}

    static Rows.ScheduleRow encode(ScheduleRow row) {
        Rows.ScheduleRow.Builder p =
                Rows.ScheduleRow.newBuilder()
                        .setId(row.id())
                        .addAllVolumes(numbers(row.volumes()))
                        .setEverySeconds(row.every().seconds())
                        .setAtSeconds(row.recurrence().atSeconds())
                        .setKeep(row.keep())
                        .setLastMillis(row.lastMillis())
                        .setFailure(row.failure());
        return decode(p.build()).equals(row)
                ? p.build()
                : p.setSettings(encode(row.settings())).build();
    }

    static ScheduleRow decode(Rows.ScheduleRow p) {
        return new ScheduleRow(
                p.getId(),
                volumes(p.getVolumesList()),
                p.hasSettings()
                        ? decode(p.getSettings())
                        : snapshots(p.getEverySeconds(), p.getAtSeconds(), p.getKeep()),
                p.getLastMillis(),
                p.getFailure());
    }

    static Rows.JobRow encode(JobRow row) {
        Rows.JobRow.Builder p =
                Rows.JobRow.newBuilder()
                        .setId(row.id())
                        .addAllVolumes(numbers(row.volumes()))
                        .setEverySeconds(row.recurrence().every().seconds())
                        .setAtSeconds(row.recurrence().atSeconds())
                        .setState(RecordMapper.encode(row.state(), Rows.JobState.class))
                        .setBackup(encode(row.task()));
        return decode(p.build()).equals(row)
                ? p.build()
                : p.setSettings(encode(row.settings())).build();
    }

    static JobRow decode(Rows.JobRow p) {
        if (!p.hasBackup()) {
            throw Parsing.unknownKind("job");
        }
        return new JobRow(
                p.getId(),
                volumes(p.getVolumesList()),
                p.hasSettings()
                        ? decode(p.getSettings())
                        : backups(p.getEverySeconds(), p.getAtSeconds(), p.getBackup()),
                RecordMapper.decode(p.getState(), JobState.class));
    }

    static ReplicationRows.MemberSchedule encode(MemberSchedule member) {
        ScheduleSettings settings = member.settings();
        ReplicationRows.MemberSchedule.Builder p =
                ReplicationRows.MemberSchedule.newBuilder()
                        .addAllVolumes(member.volumes())
                        .setEverySeconds(settings.recurrence().every().seconds())
                        .setAtSeconds(settings.recurrence().atSeconds())
                        .setKeep(settings.keep());
        settings.calendar().map(ScheduleCodec::encode).ifPresent(p::setCalendar);
        return decode(p.build()).equals(member)
                ? p.build()
                : p.setSettings(encode(settings)).build();
    }

    static MemberSchedule decode(ReplicationRows.MemberSchedule p) {
        return MemberSchedule.of(
                p.getVolumesList(),
                p.hasSettings()
                        ? decode(p.getSettings())
                        : snapshots(p.getEverySeconds(), p.getAtSeconds(), p.getKeep())
                                .with(
                                        p.hasCalendar()
                                                ? decode(p.getCalendar())
                                                : Optional.empty()));
    }

    /** Uses the oldest message that can hold the event. */
    static void encode(Event.ScheduleSet e, Events.Event.Builder p) {
        ScheduleSettings settings = e.schedule().settings();
        Optional<Selectors.ScheduleCalendar> calendar =
                settings.calendar().map(ScheduleCodec::encode);
        long drillEvery = settings.drillEvery().map(Period::seconds).orElse(0L);
        MessageLite.Builder set =
                switch (e.schedule().with(settings.inRow())) {
                    case ScheduleRow row when calendar.isPresent() ->
                            p.getCalendarScheduleSetBuilder()
                                    .setSchedule(encode(row))
                                    .setCalendar(calendar.get());
                    case ScheduleRow row -> p.getScheduleSetBuilder().setSchedule(encode(row));
                    case JobRow row when calendar.isPresent() ->
                            p.getCalendarJobSetBuilder()
                                    .setJob(encode(row))
                                    .setDrillEvery(drillEvery)
                                    .setAtMillis(e.atMillis())
                                    .setCalendar(calendar.get());
                    case JobRow row when drillEvery != 0 ->
                            p.getDrilledJobSetBuilder()
                                    .setJob(encode(row))
                                    .setDrillEvery(drillEvery)
                                    .setAtMillis(e.atMillis());
                    case JobRow row -> p.getJobSetBuilder().setJob(encode(row));
                };
        new RecordFields(Counters.class, set.getDefaultInstanceForType().getClass())
                .write(e.expected(), set);
    }

    static Event decode(Events.ScheduleSet p) {
        return event(p, decode(p.getSchedule()), Optional.empty(), 0, 0);
    }

    static Event decode(CalendarMessages.CalendarScheduleSet p) {
        return event(p, decode(p.getSchedule()), decode(p.getCalendar()), 0, 0);
    }

    static Event decode(Events.JobSet p) {
        return event(p, decode(p.getJob()), Optional.empty(), 0, 0);
    }

    static Event decode(Drills.DrilledJobSet p) {
        return event(p, decode(p.getJob()), Optional.empty(), p.getDrillEvery(), p.getAtMillis());
    }

    static Event decode(CalendarMessages.CalendarJobSet p) {
        return event(
                p, decode(p.getJob()), decode(p.getCalendar()), p.getDrillEvery(), p.getAtMillis());
    }

    private static Event event(
            MessageLite p,
            Schedule row,
            Optional<ScheduleCalendar> calendar,
            long drillEvery,
            long atMillis) {
        return new Event.ScheduleSet(
                RecordMapper.decode(p, Counters.class),
                row.with(row.settings().with(calendar).withDrills(period(drillEvery))),
                atMillis);
    }

    /** Decodes a command of 0.3.0, which sends all settings whole only with a calendar. */
    static Command decode(Requests.SetSchedule p) {
        return new Command.SetSchedule(
                p.getVolumesList(),
                snapshots(p.getEverySeconds(), p.getAtSeconds(), p.getKeep()),
                0);
    }

    static Command decode(Requests.SetJob p) {
        if (!p.hasBackup()) {
            throw Parsing.unknownKind("job");
        }
        return new Command.SetSchedule(
                p.getVolumesList(),
                backups(p.getEverySeconds(), p.getAtSeconds(), p.getBackup()),
                p.getAtMillis());
    }

    static Command decode(Drills.SetDrilledJob p) {
        return new Command.SetSchedule(
                p.getVolumesList(),
                backups(p.getEvery(), p.getAtSeconds(), p.getTask())
                        .withDrills(period(p.getDrillEvery())),
                p.getAtMillis());
    }

    private static ScheduleSettings snapshots(long every, long at, int keep) {
        return ScheduleSettings.ofSnapshots(new Recurrence(new Period(every), at), keep);
    }

    private static ScheduleSettings backups(long every, long at, Rows.BackupTask p) {
        BackupTask.Keep keep =
                new BackupTask.Keep(
                        p.getKeepLast(),
                        p.getKeepHourly(),
                        p.getKeepDaily(),
                        p.getKeepWeekly(),
                        p.getKeepMonthly());
        return ScheduleSettings.ofBackups(
                new Recurrence(new Period(every), at),
                new BackupTask(p.getStore(), p.getKeyFile(), keep),
                Optional.empty());
    }

    private static Rows.BackupTask encode(BackupTask task) {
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

    private static Selectors.ScheduleSettings encode(ScheduleSettings settings) {
        return RecordMapper.encode(settings, Selectors.ScheduleSettings.class);
    }

    private static ScheduleSettings decode(Selectors.ScheduleSettings p) {
        return RecordMapper.decode(p, ScheduleSettings.class);
    }

    private static Selectors.ScheduleCalendar encode(ScheduleCalendar calendar) {
        return RecordMapper.encode(calendar, Selectors.ScheduleCalendar.class);
    }

    private static Optional<ScheduleCalendar> decode(Selectors.ScheduleCalendar p) {
        return Optional.of(RecordMapper.decode(p, ScheduleCalendar.class));
    }

    private static Optional<Period> period(long seconds) {
        return seconds == 0 ? Optional.empty() : Optional.of(new Period(seconds));
    }

    private static List<Long> numbers(List<VolumeId> volumes) {
        return volumes.stream().map(VolumeId::value).toList();
    }

    private static List<VolumeId> volumes(List<Long> numbers) {
        return numbers.stream().map(VolumeId::new).toList();
    }
}
