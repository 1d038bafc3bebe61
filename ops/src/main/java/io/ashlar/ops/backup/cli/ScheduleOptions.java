package io.ashlar.ops.backup.cli;

import io.ashlar.common.config.Period;
import io.ashlar.ops.backup.ScheduleChange;
import java.time.LocalTime;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that schedules of all kinds have. */
public final class ScheduleOptions {

    @Option(
            names = "--every",
            required = true,
            paramLabel = "PERIOD",
            description = "The interval between runs, for example 15min, 1h, 1d or 1w.")
    private Optional<Period> every = Optional.empty();

    @Option(
            names = "--at",
            paramLabel = "HH:MM",
            description = "The time of day from which periods are counted (default: 00:00).")
    private Optional<LocalTime> at = Optional.empty();

    @Option(
            names = "--time-zone",
            paramLabel = "TZ",
            description = "The time zone of --at, such as Europe/Berlin (default: UTC).")
    private Optional<String> timeZone = Optional.empty();

    @Option(
            names = "--on",
            paramLabel = "WEEKDAY",
            description = "The weekday, for a period of whole weeks (default: monday).")
    private Optional<String> weekday = Optional.empty();

    public ScheduleChange change() {
        return new ScheduleChange(
                every.orElseThrow().toString(), at.map(LocalTime::toString), timeZone, weekday);
    }
}
