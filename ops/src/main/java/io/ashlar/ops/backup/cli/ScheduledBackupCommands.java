package io.ashlar.ops.backup.cli;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.backup.ScheduleChange;
import io.ashlar.ops.backup.ScheduleRuns;
import io.ashlar.ops.backup.Schedules;
import io.ashlar.ops.backup.Selection;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.volume.cli.LabelArguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The subcommands of {@code ashlar backup} that manage scheduled backups: {@code schedule}, {@code
 * schedules}, {@code unschedule}, {@code run} and {@code drill}.
 */
public final class ScheduledBackupCommands {
    private ScheduledBackupCommands() {}

    public static List<Object> all(Session session) {
        return List.of(
                new Schedule(session),
                new ListAll(session),
                new Unschedule(session),
                new RunNow(session),
                new Drill(session));
    }

    private static Schedules schedules(Session session) {
        return new Schedules(session, ScheduleSettings.Kind.BACKUP);
    }

    @Command(
            name = "schedule",
            description = {
                "Schedules periodic backups, which the cluster's runners make. The "
                        + "first starts now.",
                "Volumes that are named together are captured at one instant. A directory and a key file are paths on the runners. Without a --keep option nothing is pruned. Repeating the command for the same volumes and store changes only the options that are given; a --keep option of 0 removes its rule.",
                "With --label, each volume that has the labels, now or later, gets such a schedule for itself."
            })
    static final class Schedule implements Runnable {
        private final Session session;

        @Mixin private ScheduleTarget target = new ScheduleTarget();

        @Mixin private ScheduleOptions options = new ScheduleOptions();

        @Option(
                names = "--drill-every",
                paramLabel = "PERIOD|off",
                converter = DrillsConverter.class,
                description =
                        "Restores the newest backup to a temporary volume at this interval, for example 7d, and checks all its data.")
        private Optional<String> drillEvery = Optional.empty();

        @Mixin private StoreOptions store = new StoreOptions();
        @Mixin private RetentionOptions retention = new RetentionOptions();

        Schedule(Session session) {
            this.session = session;
        }

        @Override
        public void run() {
            BackupTask task = store.task(session, BackupTask.Keep.ALL);
            Selection selection = target.selection();
            Schedules all = schedules(session);
            ScheduleSettings settings =
                    options.change()
                            .ofBackups(
                                    all.current(selection), task, retention.change(), drillEvery);
            if (settings.backup().orElseThrow().keyFile().isEmpty()
                    && all.encryptsTo(task.store())) {
                session.warnings()
                        .accept(
                                "these backups will NOT be encrypted, although another schedule for this store has a key: was --key forgotten?");
            }
            session.print(all.set(selection, settings, session.warnings()));
        }
    }

    @Command(
            name = "schedules",
            description =
                    "Lists backup schedules, their last results, the runners and the selectors.")
    static final class ListAll implements Runnable {
        private final Session session;

        @Option(
                names = "--label",
                paramLabel = "KEY=VALUE",
                description = ScheduleTarget.LIST_FILTER)
        private List<String> labels = new ArrayList<>();

        ListAll(Session session) {
            this.session = session;
        }

        @Override
        public void run() {
            session.print(schedules(session).report(LabelArguments.pairs(labels)));
        }
    }

    /** Makes a malformed value a usage error. */
    static final class DrillsConverter implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            try {
                return ScheduleChange.parseDrills(text).map(Period::toString).orElse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    /** The arguments and options that select existing schedules. */
    static final class Existing {
        @Mixin private ScheduleTarget target = new ScheduleTarget();

        @Option(
                names = "--store",
                paramLabel = "STORE",
                description = "Selects only the schedule for this store.")
        private Optional<String> store = Optional.empty();

        private Optional<String> location(Session session) {
            if (session.api().isPresent()) {
                return store; // the API shows names in place of locations
            }
            return store.map(word ->
                    StoreLocation.of(
                            NamedStores.resolve(new NamedStores(session).list(), word).location()));
        }

        Selection selection(Session session) {
            return target.selection().limitedTo(location(session));
        }

        void request(Session session, BiConsumer<ScheduleRuns, List<JobRow>> work) {
            session.print(
                    new ScheduleRuns(session, session.newWait()).on(selection(session), work));
        }
    }

    @Command(
            name = "unschedule",
            description =
                    "Removes the backup schedules of exactly these volumes or labels, and cancels their runs. The backups stay.")
    static final class Unschedule implements Runnable {
        private final Session session;
        @Mixin private Existing which = new Existing();

        Unschedule(Session session) {
            this.session = session;
        }

        @Override
        public void run() {
            session.print(schedules(session).remove(which.selection(session), false));
        }
    }

    @LongRunning(until = "the backups are stored")
    @Command(
            name = "run",
            description =
                    "Runs the backup schedules of these volumes now, and waits for the result.")
    static final class RunNow implements Runnable {
        private final Session session;
        @Mixin private Existing which = new Existing();

        RunNow(Session session) {
            this.session = session;
        }

        @Override
        public void run() {
            which.request(session, ScheduleRuns::backUp);
        }
    }

    @LongRunning(until = "the drills have ended")
    @Command(
            name = "drill",
            description = {
                "Runs a restore drill of the backup schedules of these volumes now, and waits for the result.",
                "A runner restores the newest backup to a temporary volume, reads it back, and compares the checksums."
            })
    static final class Drill implements Runnable {
        private final Session session;
        @Mixin private Existing which = new Existing();

        Drill(Session session) {
            this.session = session;
        }

        @Override
        public void run() {
            which.request(session, ScheduleRuns::drill);
        }
    }
}
