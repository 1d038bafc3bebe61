package io.ashlar.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.replication.settings.MemberSchedule;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** {@link GoldenTest} checks the bytes that are written. This class checks the other mappings. */
class ScheduleCodecTest {
    private static final long AT = 1_795_000_000_000L;
    private static final Recurrence HOURLY = new Recurrence(new Period(3600), 9000);
    private static final ScheduleSettings SNAPSHOTS = ScheduleSettings.ofSnapshots(HOURLY, 2);
    private static final ScheduleSettings BACKUPS =
            ScheduleSettings.ofBackups(
                    HOURLY,
                    new BackupTask("s3://bucket/a", "/etc/key", new BackupTask.Keep(1, 2, 3, 4, 5)),
                    Optional.empty());

    private static Command command(String hex) {
        return CommandCodec.fromBytes(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
    }

    @Test
    void readsTheCommandsOfTheLastRelease() {
        assertEquals(
                new Command.SetSchedule(
                        List.of("db"),
                        ScheduleSettings.ofSnapshots(new Recurrence(new Period(3600), -1), -2),
                        0),
                command("c2020b0a02646210901c18012003"));
        assertEquals(
                new Command.SetSchedule(List.of("db", "log"), BACKUPS, AT),
                command(
                        "ea033b0a0264620a036c6f6710901c18a8462080bcd9f29e342a230a0d73333a2f2f6275636b65742f6112082f6574632f6b657918012002280330043805"));
        assertEquals(
                new Command.SetSchedule(
                        List.of("db"), BACKUPS.withDrills(Optional.of(Period.parse("1w"))), AT),
                command(
                        "a2153a0a02646210901c18a8462080bcd9f29e342a230a0d73333a2f2f6275636b65742f6112082f6574632f6b6579180120022803300438053080f524"));
    }

    @Test
    void aRowHasTheWholeSettingsOnlyIfItsOtherFieldsCannotHoldThem() {
        ScheduleRow snapshots = new ScheduleRow(1, List.of(new VolumeId(2)), SNAPSHOTS, AT, "full");
        JobRow backups = new JobRow(3, snapshots.volumes(), BACKUPS, JobState.created(AT));
        assertFalse(ScheduleCodec.encode(snapshots).hasSettings());
        assertFalse(ScheduleCodec.encode(backups).hasSettings());

        Optional<ScheduleCalendar> zone = Optional.of(new ScheduleCalendar("Asia/Tokyo", "monday"));
        snapshots = snapshots.with(1, snapshots.volumes(), SNAPSHOTS.with(zone));
        backups = backups.with(3, backups.volumes(), BACKUPS.with(zone));
        MemberSchedule member = MemberSchedule.of(List.of(0), SNAPSHOTS.with(zone));
        assertEquals(snapshots, ScheduleCodec.decode(ScheduleCodec.encode(snapshots)));
        assertEquals(backups, ScheduleCodec.decode(ScheduleCodec.encode(backups)));
        assertEquals(member, ScheduleCodec.decode(ScheduleCodec.encode(member)));
    }
}
