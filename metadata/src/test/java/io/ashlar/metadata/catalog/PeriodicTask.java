package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.snapshotSelector;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.balance.Balancer;
import io.ashlar.metadata.catalog.periodic.DeletedVolumeExpiry;
import io.ashlar.metadata.catalog.periodic.MaintenanceExpiry;
import io.ashlar.metadata.catalog.periodic.RequestExpiry;
import io.ashlar.metadata.catalog.periodic.SelectorSync;
import io.ashlar.metadata.catalog.periodic.SlowDevices;
import io.ashlar.metadata.catalog.periodic.SpaceRelief;
import io.ashlar.metadata.catalog.periodic.TemporarySnapshotExpiry;
import io.ashlar.metadata.catalog.periodic.UpgradeFinalizer;
import io.ashlar.metadata.catalog.periodic.VerificationSync;
import io.ashlar.metadata.catalog.space.SpaceOrder;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.TemporaryHold;
import io.ashlar.metadata.table.Schema;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** The leader's periodic tasks, each with a change that gives it work in a {@link PairCluster}. */
enum PeriodicTask {
    SESSIONS(Sessions.class),
    REPAIRS(Repairs.class),
    BALANCER(Balancer.class),
    SCHEDULES(Schedules.class),
    SELECTORS(SelectorSync.class),
    JOBS(JobScheduler.class),
    SPACE(SpaceRelief.class),
    MAINTENANCE(MaintenanceExpiry.class),
    DELETED_VOLUMES(DeletedVolumeExpiry.class),
    REQUESTS(RequestExpiry.class),
    TEMPORARY_SNAPSHOTS(TemporarySnapshotExpiry.class),
    SLOW_DEVICES(SlowDevices.class),
    UPGRADE(UpgradeFinalizer.class),
    VERIFICATIONS(VerificationSync.class);

    private static final int MAX_WAIT_STEPS = 10;

    final Class<?> type;

    PeriodicTask(Class<?> type) {
        this.type = type;
    }

    List<Command> due(PairCluster c) {
        List<Command> due =
                switch (this) {
                    case SESSIONS -> c.sessions.due(c.tables, c.nanos);
                    case REPAIRS -> c.repairs.due(c.tables, c.group().observed(), c.nanos);
                    case BALANCER -> c.balancer.due(c.tables, c.group().view(), c.nanos);
                    case SCHEDULES -> c.schedules.due(c.tables, c.millis, c.nanos);
                    case SELECTORS -> SelectorSync.due(c.tables);
                    case JOBS -> c.jobs.due(c.tables, c.millis, c.nanos);
                    // Its clock runs faster, so that a shortage of one step counts as lasting.
                    case SPACE ->
                            c.space.due(
                                    c.tables,
                                    c.storage.withLargeSnapshots(c.group().observed()),
                                    c.nanos * SpaceOrder.LASTING.toSeconds());
                    case MAINTENANCE -> MaintenanceExpiry.due(c.tables, c.millis);
                    case DELETED_VOLUMES ->
                            new DeletedVolumeExpiry(0, 0)
                                    .due(c.tables, c.millis, c.millis * 1_000_000);
                    case REQUESTS -> c.requests.due(c.tables, c.nanos);
                    case TEMPORARY_SNAPSHOTS ->
                            TemporarySnapshotExpiry.due(
                                    c.tables, c.millis + TemporaryHold.TIMEOUT.toMillis());
                    case VERIFICATIONS -> new VerificationSync().due(c.tables, c.millis, c.nanos);
                    case SLOW_DEVICES -> c.slowDevices.due(c.tables, c.nanos);
                    case UPGRADE -> {
                        UpgradeFinalizer finalizer = new UpgradeFinalizer();
                        finalizer.due(c.tables, c.group().view(), 0);
                        yield finalizer.due(
                                c.tables, c.group().view(), UpgradeFinalizer.DELAY.toNanos());
                    }
                };
        due.forEach(c.storage::checkAutomatic);
        return due;
    }

    /** Gives the task work, and returns the first commands that it proposes, if any. */
    List<Command> trigger(PairCluster c) {
        giveWork(c);
        List<Command> due = List.of();
        for (int i = 0; i < MAX_WAIT_STEPS && due.isEmpty(); i++) {
            c.idle();
            due = due(c);
        }
        return due;
    }

    private void giveWork(PairCluster c) {
        switch (this) {
            case SESSIONS -> c.stopped.add(server(2));
            case UPGRADE -> Cluster.undoFinalization(c.tables);
            case REPAIRS -> {
                c.submit(new Command.DrainServer(server(2), true));
                c.submit(
                        new Command.ConfigureVolume(
                                c.other, c.volume(c.other).policy(), PairCluster.TWO_MIRRORS));
            }
            case BALANCER -> {
                c.submit(new Command.SwitchBalancer(true));
                c.submit(new Command.DrainDevice(server(3), device(3), true));
            }
            case SCHEDULES -> {
                c.submit(
                        new Command.SetSchedule(
                                List.of("db"),
                                ScheduleSettings.ofSnapshots(
                                        new Recurrence(PairCluster.HOURLY, 0), 1),
                                0));
                c.millis += Duration.ofHours(1).toMillis();
            }
            case SELECTORS -> c.submit(snapshotSelector(PairCluster.GOLD, new Period(60)));
            case JOBS -> c.runnerBusy = false;
            case VERIFICATIONS ->
                    c.submit(
                            new Command.SetStore(
                                    new StoreRow(
                                            "verified", "/verified", "", "", "/kit", false, 0, 0)));
            case SPACE -> {
                c.workers.startDrill(PairCluster.MIB);
                c.storage.leaveFree(PairStorage.CAPACITY / 20);
            }
            case MAINTENANCE -> {
                c.submit(
                        new Command.EnterMaintenance(
                                server(2), Duration.ofMinutes(10), MaintenanceWindow.Check.NONE));
                c.millis += Duration.ofMinutes(10).toMillis();
            }
            case DELETED_VOLUMES -> {
                c.keepDeletedVolumes(new Period(1));
                c.submit(new Command.DeleteVolume("base", true, true));
            }
            case REQUESTS -> {
                // Adds a snapshot's request, and makes all requests a day old.
                c.tables.put(Schema.REQUESTS, c.newId(), new VolumeId(c.source.id().value()));
                c.requests = new RequestExpiry();
                c.requests.watch(c.tables, c.nanos - RequestExpiry.RETENTION.toNanos());
            }
            case TEMPORARY_SNAPSHOTS -> {
                SnapshotKey key = c.source.key();
                c.submit(
                        new Command.HoldSnapshot(
                                new HoldRow(TemporaryHold.id(key), key, "an export", 0), false));
            }
            case SLOW_DEVICES ->
                    c.latencies =
                            IntStream.rangeClosed(1, 3)
                                    .mapToObj(n ->
                                            new ServerLoad.DeviceLatency(
                                                    device(n), 10, n == 2 ? 900_000 : 100, 0, 0))
                                    .toList();
        }
    }
}
