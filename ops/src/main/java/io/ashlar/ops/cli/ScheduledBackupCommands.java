package io.ashlar.ops.cli;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.action.NamedStores;
import io.ashlar.ops.action.StoreLocation;
import io.ashlar.ops.action.schedule.ScheduleChange;
import io.ashlar.ops.action.schedule.ScheduleSelectors;
import io.ashlar.ops.action.schedule.ScheduledBackups;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cli.session.Warnings;
import io.ashlar.ops.report.Report;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The subcommands of {@code ashlar backup} that manage scheduled backups: {@code schedule}, {@code
 * schedules}, {@code unschedule}, {@code run} and {@code drill}.
 */
final class ScheduledBackupCommands {
    private ScheduledBackupCommands() {}

    static List<Object> all(Session session, PrintWriter err) {
        return List.of(
                new Schedule(session, new Warnings(session, err)),
                new Schedules(session),
                new Unschedule(session),
                new RunNow(session),
                new Drill(session));
    }

    /** Acts on the schedules of the target's volumes or labels, and prints the result. */
    private static void apply(
            Session session,
            ScheduleTarget target,
            BiFunction<ScheduledBackups, List<String>, Report> byVolumes,
            BiFunction<ScheduleSelectors, Map<String, String>, Report> byLabels) {
        Optional<Map<String, String>> labels = target.labels();
        session.print(
                labels.isPresent()
                        ? byLabels.apply(ScheduleSelectors.ofBackups(session), labels.get())
                        : byVolumes.apply(new ScheduledBackups(session), target.volumes()));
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

        @Option(
                names = "--every",
                required = true,
                paramLabel = "PERIOD",
                description = "The interval between backups, for example 15min, 1h, 1d or 1w.")
        private Optional<Period> every = Optional.empty();

        @Mixin private ScheduleTimeOptions time = new ScheduleTimeOptions();

        @Option(
                names = "--drill-every",
                paramLabel = "PERIOD|off",
                converter = DrillsConverter.class,
                description =
                        "Restores the newest backup to a temporary volume at this interval, for example 7d, and checks all its data.")
        private Optional<ScheduleChange.Drills> drillEvery = Optional.empty();

        @Mixin private StoreOptions store = new StoreOptions();
        @Mixin private RetentionOptions retention = new RetentionOptions();

        private final Warnings warnings;

        Schedule(Session session, Warnings warnings) {
            this.warnings = warnings;
            this.session = session;
        }

        @Override
        public void run() {
            BackupTask task = store.task(session, BackupTask.Keep.ALL);
            ScheduleSettings settings =
                    time.change(every.orElseThrow())
                            .ofBackups(
                                    target.current(session), task, retention.change(), drillEvery);
            if (settings.backup().orElseThrow().keyFile().isEmpty()
                    && new ScheduledBackups(session).encryptsTo(task.store())) {
                warnings.accept(
                        "these backups will NOT be encrypted, although another schedule for this store has a key: was --key forgotten?");
            }
            apply(
                    session,
                    target,
                    (all, volumes) -> all.set(volumes, settings, true, warnings),
                    (all, labels) -> all.set(labels, settings));
            warnings.succeeded();
        }
    }

    @Command(
            name = "schedules",
            description =
                    "Lists backup schedules, their last results, the runners and the selectors.")
    static final class Schedules implements Runnable {
        private final Session session;

        @Option(
                names = "--label",
                paramLabel = "KEY=VALUE",
                description = ScheduleTarget.LIST_FILTER)
        private List<String> labels = new ArrayList<>();

        Schedules(Session session) {
            this.session = session;
        }

        @Override
        public void run() {
            session.print(
                    ScheduleSelectors.ofBackups(session).report(LabelArguments.pairs(labels)));
        }
    }

    static final class DrillsConverter implements ITypeConverter<ScheduleChange.Drills> {
        @Override
        public ScheduleChange.Drills convert(String text) {
            try {
                return ScheduleChange.Drills.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    /** The arguments and options that select existing schedules. */
    static final class Selection {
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

        private Predicate<ScheduleSettings> matchesStore(Session session) {
            Optional<String> location = location(session);
            return settings ->
                    location.stream().allMatch(settings.backup().orElseThrow().store()::equals);
        }
    }

    @Command(
            name = "unschedule",
            description =
                    "Removes the backup schedules of exactly these volumes or labels, and cancels their runs. The backups stay.")
    static final class Unschedule implements Runnable {
        private final Session session;
        @Mixin private Selection which = new Selection();

        Unschedule(Session session) {
            this.session = session;
        }

        @Override
        public void run() {
            apply(
                    session,
                    which.target,
                    (all, volumes) -> all.remove(volumes, which.location(session)),
                    (all, labels) -> all.remove(labels, which.matchesStore(session), false));
        }
    }

    @LongRunning(until = "the backups are stored")
    @Command(
            name = "run",
            description =
                    "Runs the backup schedules of these volumes now, and waits for the result.")
    static final class RunNow implements Runnable {
        private final Session session;
        @Mixin private Selection which = new Selection();

        RunNow(Session session) {
            this.session = session;
        }

        @Override
        public void run() {
            apply(
                    session,
                    which.target,
                    (all, volumes) -> all.run(volumes, which.location(session), session.newWait()),
                    (all, labels) -> all.run(labels, which.location(session), session.newWait()));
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
        @Mixin private Selection which = new Selection();

        Drill(Session session) {
            this.session = session;
        }

        @Override
        public void run() {
            apply(
                    session,
                    which.target,
                    (all, volumes) ->
                            all.drill(volumes, which.location(session), session.newWait()),
                    (all, labels) -> all.drill(labels, which.location(session), session.newWait()));
        }
    }
}
