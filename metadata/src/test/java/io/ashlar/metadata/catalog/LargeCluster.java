package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.server;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.balance.Balancer;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A fixture: a leader without a log, servers with three devices each in ten zones, and fully
 * written volumes of 1 TiB with three mirrors. The devices are two thirds full.
 */
final class LargeCluster {

    static final long TIB = 1024 * GIB;
    static final int DEVICES_EACH = 3;

    private static final int ZONES = 10;
    private static final int MIRRORS = 3;
    private static final String PEER = "m@127.0.0.1:1";

    private final ManySnapshots.Storage storage;
    private final long deviceBytes;
    private final Map<ServerId, ServerReport> reports = new HashMap<>();
    private GroupState group;
    private int servers;

    LargeCluster(ManySnapshots.Storage storage, int servers, int volumes) {
        this.storage = storage;
        this.deviceBytes = volumes * TIB * MIRRORS * 3 / 2 / ((long) servers * DEVICES_EACH);
        this.group = observe();
        storage.apply(tables ->
                Applier.apply(
                        tables,
                        new Event.ClusterFormed(Cluster.ID, ClusterVersion.LATEST.level())));
        addServers(servers);
        for (int v = 0; v < volumes; v++) {
            submit(Cluster.createVolume("v" + v, TIB, MIRRORS));
        }
        report();
    }

    /** Adds empty servers. */
    void addServers(int count) {
        for (int i = 0; i < count; i++) {
            int n = ++servers;
            Command.RegisterServer one = Cluster.register(n, 1, "zone-" + n % ZONES, deviceBytes);
            List<Command.OfferedDevice> devices =
                    devicesOf(n).stream()
                            .map(id -> new Command.OfferedDevice(id, "/disk/" + id, deviceBytes))
                            .toList();
            submit(Cluster.offering(one, devices));
        }
        report();
    }

    private static List<DeviceId> devicesOf(int server) {
        return IntStream.range(0, DEVICES_EACH)
                .mapToObj(d -> device(server * DEVICES_EACH + d))
                .toList();
    }

    private void report() {
        for (int n = 1; n <= servers; n++) {
            List<DeviceId> devices = devicesOf(n);
            reports.put(server(n), storage.read(tables -> report(tables, devices)));
        }
        group = observe();
    }

    private ServerReport report(TablesView tables, List<DeviceId> devices) {
        List<ServerReport.DeviceSpace> spaces = new ArrayList<>();
        List<ServerLoad.MirrorSize> sizes = new ArrayList<>();
        for (DeviceId id : devices) {
            long used = tables.usage().get(id).orElse(Usage.NONE).bytes();
            spaces.add(new ServerReport.DeviceSpace(id, used, deviceBytes - used));
            tables.placed()
                    .page(
                            DeviceMirror.first(id),
                            DeviceMirror.last(id),
                            ServerLoad.MAX_MIRRORS / DEVICES_EACH)
                    .forEach(row ->
                            sizes.add(
                                    new ServerLoad.MirrorSize(
                                            row.getKey().mirror(), VolumePolicy.DEFAULT_EXTENT)));
        }
        return new ServerReport("", List.of(), spaces)
                .withLevel(ServerReport.LEVEL)
                .withLoad(ServerLoad.NONE.withMirrors(sizes));
    }

    private GroupState observe() {
        return Cluster.group(reports, Map.of(PEER, ClusterVersion.LATEST.level()));
    }

    /** Measures the planning steps of a scenario. Applying the plans is not part of them. */
    interface Meter {
        <T> T measure(TablesView tables, Function<TablesView, T> step);
    }

    private <T> T measure(Meter meter, Function<TablesView, T> step) {
        return storage.read(tables -> meter.measure(tables, step));
    }

    private void submit(Command command) {
        apply(storage.read(tables -> Planner.plan(tables, group.view(), command)));
    }

    private void apply(Plan plan) {
        Event event = eventOf(plan);
        if (storage.apply(tables -> Chronicle.apply(tables, new Stamped(event, 1)))
                instanceof Outcome.Stale stale) {
            throw new AssertionError(stale);
        }
    }

    /** Plans a volume without creating it, and returns its number of mirrors. */
    int planVolume(long size, Meter meter) {
        Command create = Cluster.createVolume("new", size, MIRRORS);
        Plan plan = measure(meter, tables -> Planner.plan(tables, group.view(), create));
        return ((Event.VolumeCreated) eventOf(plan)).locations().size();
    }

    /** Returns the number of mirrors on a server. */
    long mirrorsOn(int server) {
        return storage.read(tables ->
                devicesOf(server).stream()
                        .mapToLong(id -> tables.usage().get(id).orElse(Usage.NONE).mirrors())
                        .sum());
    }

    /**
     * Loses a server, runs repair passes until all its mirrors have replacements, and returns their
     * devices.
     */
    List<DeviceId> loseServer(int server, Meter meter) {
        long lost = mirrorsOn(server);
        submit(new Command.ExpireServer(server(server), 1));
        reports.remove(server(server));
        group = observe();
        Repairs repairs = new Repairs();
        storage.read(tables -> repairs.due(tables, group.observed(), 0));
        long later = Duration.ofDays(1).toNanos();
        List<DeviceId> targets = new ArrayList<>();
        for (int pass = 0; targets.size() < lost; pass++) {
            if (pass > lost) {
                throw new AssertionError("the repair makes no progress");
            }
            for (Command command :
                    measure(meter, tables -> repairs.due(tables, group.observed(), later))) {
                ((Command.PlanMirrors) command).addOn().ifPresent(targets::add);
                apply(measure(meter, tables -> Planner.plan(tables, group.view(), command)));
            }
        }
        return targets;
    }

    /** Plans one pass of the balancer without starting its moves, and returns their number. */
    int balancerPass(Meter meter) {
        Balancer balancer = new Balancer();
        storage.read(tables -> balancer.due(tables, group.view(), 0));
        long later = Duration.ofDays(1).toNanos();
        List<Command> moves = measure(meter, tables -> balancer.due(tables, group.view(), later));
        moves.forEach(move ->
                eventOf(measure(meter, tables -> Planner.plan(tables, group.view(), move))));
        return moves.size();
    }

    /** Plans a dry run of the balancer, and returns its number of moves. */
    int dryRun(Meter meter) {
        return ((Answer.Balance)
                        measure(
                                meter,
                                tables ->
                                        Reader.answer(tables, group, new Query.ShowBalance(true))))
                .planned()
                .size();
    }

    /**
     * Encodes the list that each server reads after any server has changed, and returns its size in
     * bytes.
     */
    int serverList(Meter meter) {
        return measure(
                        meter,
                        tables ->
                                ReplyCodec.toBytes(
                                        new Reply.Answered(
                                                Reader.answer(
                                                        tables, group, new Query.ListServers()))))
                .length;
    }
}
