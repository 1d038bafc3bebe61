package io.ashlar.metadata.raft.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The drill metrics of the leader. */
class DrillSampleTest {
    private static final long DAY = Duration.ofDays(1).toMillis();

    private long now = DAY;

    @Test
    void theAgeGrowsBeforeTheFirstSuccessAndWithoutRunners() {
        Catalog catalog = new Catalog(Cluster.ID, Duration.ofSeconds(2), () -> now);
        catalog.submit(Cluster.register(1, 1));
        catalog.ask(new Query.Heartbeat(Cluster.server(1), 1, Cluster.ABLE));
        catalog.submit(Cluster.createVolume("data", Cluster.GIB, 1));
        catalog.submit(
                new Command.SetSchedule(
                        List.of("data"),
                        ScheduleSettings.ofBackups(
                                new Recurrence(Period.parse("1h"), 0),
                                new BackupTask("/backups", "", BackupTask.Keep.ALL),
                                Optional.of(Period.parse("1d"))),
                        now));
        long job = catalog.tables().jobs().rows().getFirst().id();
        assertEquals(
                Map.of("data", new DrillSample(3 * 86_400, 86_400, false, true)),
                DrillSample.of(catalog.tables(), 4 * DAY));

        now = 4 * DAY;
        catalog.submit(new Command.RegisterRunner(1, "r1"));
        catalog.submit(new Command.StartDrill(new DrillRun(job, 1, 1)));
        catalog.submit(new Command.EndDrill(new DrillRun(job, 1, 1), "", false));
        now = 5 * DAY;
        catalog.submit(new Command.StartDrill(new DrillRun(job, 2, 1)));
        catalog.submit(new Command.RemoveRunner(1, true));
        assertEquals(
                Map.of("data", new DrillSample(2 * 86_400, 86_400, true, false)),
                DrillSample.of(catalog.tables(), 6 * DAY));
    }
}
