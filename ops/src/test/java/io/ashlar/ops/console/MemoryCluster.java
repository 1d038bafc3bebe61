package io.ashlar.ops.console;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Period;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** An in-memory metadata group with three servers, whose zones and device paths look like HTML. */
public final class MemoryCluster implements MetadataClient {

    private final Catalog catalog =
            new Catalog(
                    new ClusterId(new UUID(1, 2)), Duration.ofHours(1), System::currentTimeMillis);
    private final Map<Class<?>, Long> asked = new HashMap<>();
    private long requests;

    public MemoryCluster() {
        for (int i = 1; i <= 3; i++) {
            submit(
                    new Command.RegisterServer(
                            new ServerId("server-" + i),
                            new UUID(3, i),
                            i,
                            "<img src=x onerror=alert(1)>" + i,
                            new HostPort("127.0.0.1", 7000 + i),
                            new HostPort("127.0.0.1", 8000 + i),
                            List.of(
                                    new Command.OfferedDevice(
                                            new DeviceId(new UUID(4, i)),
                                            "/<script>alert(1)</script>",
                                            64L << 40))));
            report(i, List.of());
        }
    }

    /** Sends a heartbeat of server 1, 2 or 3, whose device has 1 TiB used and 49 TiB free. */
    public void report(int server, List<ServerReport.VolumeUse> volumes) {
        var space =
                new ServerReport.DeviceSpace(
                        new DeviceId(new UUID(4, server)), 1L << 40, 49L << 40);
        ask(
                new Query.Heartbeat(
                        new ServerId("server-" + server),
                        server,
                        new ServerReport(
                                "1",
                                List.of(),
                                List.of(space),
                                List.of(),
                                volumes,
                                ServerReport.ABILITIES,
                                Set.of())));
    }

    /** Creates a volume of 1 MiB. */
    public void create(String name, int mirrors) {
        submit(new Command.CreateVolume(request(), name, 1 << 20, 0, new VolumePolicy(mirrors, 1)));
    }

    /** Requests a snapshot, which stays pending. */
    public void snapshot(String volume, String name, long atMillis) {
        submit(
                new Command.PlanSnapshots(
                        request(), List.of(new Command.WantedSnapshot(volume, name)), atMillis));
    }

    /** Schedules an hourly backup, as if at the given time. */
    public void schedule(String volume, String store, long atMillis) {
        submit(
                new Command.SetJob(
                        List.of(volume),
                        new Recurrence(Period.parse("1h"), 0),
                        new BackupTask(store, "", BackupTask.Keep.ALL),
                        atMillis));
    }

    private UUID request() {
        return new UUID(5, requests++);
    }

    /** The number of queries of this type so far. */
    synchronized long asked(Class<? extends Query> type) {
        return asked.getOrDefault(type, 0L);
    }

    @Override
    public synchronized Answer submit(Command command) {
        Answer answer = catalog.submit(command);
        assertFalse(answer instanceof Answer.Rejected, answer::toString);
        return answer;
    }

    @Override
    public synchronized Answer ask(Query query) {
        asked.merge(query.getClass(), 1L, Long::sum);
        return catalog.ask(query);
    }

    @Override
    public void close() {}
}
