package io.ashlar.ops.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** A metadata group of one with the volumes data and log, whose snapshots are taken at once. */
public final class TestCatalog implements MetadataClient {
    private static final ServerId SERVER = new ServerId("server-1");

    private final AtomicLong now =
            new AtomicLong(Instant.parse("2026-12-23T13:10:00Z").toEpochMilli());
    private final Catalog catalog =
            new Catalog(new ClusterId(new UUID(1, 2)), Duration.ofSeconds(2), now::get);

    public TestCatalog() {
        addServer(1);
        createVolume("data");
        createVolume("log");
    }

    public void addServer(int number) {
        ServerId server = new ServerId("server-" + number);
        Command.OfferedDevice device =
                new Command.OfferedDevice(new DeviceId(new UUID(4, number)), "/disk", 1L << 40);
        catalog.submit(
                new Command.RegisterServer(
                        server,
                        new UUID(3, number),
                        7,
                        "zone",
                        new HostPort("127.0.0.1", 7000 + number),
                        new HostPort("127.0.0.1", 8000 + number),
                        List.of(device)));
        catalog.ask(
                new Query.Heartbeat(
                        server, 7, ServerReport.NONE.withAbilities(ServerReport.ABILITIES)));
    }

    void createVolume(String name) {
        catalog.submit(
                new Command.CreateVolume(
                        UUID.randomUUID(), name, 1 << 30, 0, new VolumePolicy(1, 1)));
    }

    /** Lets time pass on the leader's clock. */
    public void pass(Duration time) {
        now.addAndGet(time.toMillis());
    }

    /** The only job. */
    public synchronized JobRow job() {
        List<JobRow> jobs = catalog.tables().jobs().rows();
        assertEquals(1, jobs.size());
        return jobs.getFirst();
    }

    public synchronized List<SnapshotRow> snapshots() {
        return catalog.tables().snapshots().rows();
    }

    /** Does what the leader and the coordinators do for the next run of the only job. */
    public synchronized void start(long runner) {
        start(job(), runner);
    }

    /** Like {@link #start(long)}, for one of several jobs. */
    synchronized void start(JobRow job, long runner) {
        List<SnapshotRow> earlier = snapshots();
        pass(Duration.ofSeconds(1));
        assertEquals(
                new Answer.Done(),
                submit(new Command.StartJob(job.id(), job.state().epoch(), runner, now.get())));
        takeAllBut(earlier);
    }

    public synchronized void takeSnapshot(String volume, String name) {
        List<SnapshotRow> earlier = snapshots();
        submit(
                new Command.PlanSnapshots(
                        UUID.randomUUID(),
                        List.of(new Command.WantedSnapshot(volume, name)),
                        now.get()));
        takeAllBut(earlier);
    }

    private void takeAllBut(List<SnapshotRow> earlier) {
        List<SnapshotRow> rows =
                snapshots().stream().filter(row -> !earlier.contains(row)).toList();
        rows.forEach(row ->
                submit(new Command.AcquireLease(row.volume(), new Holder(SERVER, 7), false)));
        for (var stage : List.of(SnapshotGroup.Stage.READY, SnapshotGroup.Stage.HOLDING)) {
            rows.stream()
                    .filter(row -> row.group().isPresent())
                    .forEach(row ->
                            submit(new Command.AdvanceSnapshot(row.volume(), row.id(), 1, stage)));
        }
        for (SnapshotRow row : rows) {
            List<ExtentCut> cuts =
                    catalog.tables().volumes().get(row.volume()).orElseThrow().extents().stream()
                            .map(extent -> new ExtentCut(extent, 1, 9))
                            .toList();
            assertEquals(
                    new Answer.Done(),
                    submit(new Command.SnapshotTaken(row.volume(), row.id(), 1, cuts)));
        }
    }

    @Override
    public synchronized Answer submit(Command command) {
        return catalog.submit(command);
    }

    @Override
    public synchronized Answer ask(Query query) {
        return catalog.ask(query);
    }

    @Override
    public void close() {}
}
