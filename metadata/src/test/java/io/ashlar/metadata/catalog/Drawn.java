package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.periodic.RequestExpiry;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/** Generates random commands, most of which are valid for the current tables. */
public final class Drawn {

    private static final int SERVERS = 5;
    private static final int NAMES = 8;
    private static final int REQUESTS = 100_000;

    private final MemoryTables tables;
    private final Random random;
    private final List<Event> log = new ArrayList<>();
    private final Repairs repairs = new Repairs();
    private final RequestExpiry expiry = new RequestExpiry();
    private long now;
    private long days;

    /** Forms a cluster in empty tables. */
    public Drawn(MemoryTables tables, long seed) {
        this.tables = tables;
        this.random = new Random(seed);
        apply(new Event.ClusterFormed(Cluster.ID, ClusterVersion.LATEST.level()));
    }

    /** Runs random commands, and returns the events that were applied. */
    public static List<Event> run(MemoryTables tables, long seed, int commands) {
        Drawn drawn = new Drawn(tables, seed);
        for (int i = 0; i < commands; i++) {
            drawn.step();
        }
        return List.copyOf(drawn.log);
    }

    /** Generates, plans and applies one command. */
    public void step() {
        plan().ifPresent(this::apply);
    }

    private void apply(Event event) {
        Outcome outcome = Applier.apply(tables, event);
        if (outcome instanceof Outcome.Stale(String reason)) {
            throw new AssertionError("planned against these tables and stale: " + reason);
        }
        log.add(event);
    }

    /** Generates and plans one command. */
    public Optional<Event> plan() {
        return plan(command(), 0);
    }

    /** Like {@link #plan()}, but also renames and labels volumes, and uses API tokens. */
    public Optional<Event> planWithTokens(long nowMillis) {
        Command command = upTo(3) == 0 ? apiCommand() : command();
        Optional<RequestKey> key =
                upTo(4) == 0
                        ? Optional.empty()
                        : Optional.of(new RequestKey(new UUID(3, upTo(300)), upTo(9) / 8));
        return plan(
                one(tables.tokens().rows())
                        .filter(_ -> upTo(2) == 0)
                        .<Command>map(token ->
                                new Command.OnBehalf(token.id(), key, Optional.empty(), command))
                        .orElse(command),
                nowMillis);
    }

    /** Like {@link #plan()}, but also restores backups with checkpoints, and expires requests. */
    Optional<Event> planWithRewrites() {
        Optional<Command> command =
                switch (upTo(12)) {
                    case 0 -> one(expiry.due(tables, ++days * RequestExpiry.RETENTION.toNanos()));
                    case 1 -> one(tables.volumes().rows()).map(this::restore);
                    case 2, 3, 4 -> one(tables.rewrites().rows()).map(this::continued);
                    default -> Optional.empty();
                };
        return plan(command.orElseGet(this::command), 0);
    }

    private Command restore(VolumeRow volume) {
        RewriteSource source =
                new RewriteSource(
                        RewriteSource.Kind.RESTORE,
                        "db@b" + upTo(2),
                        "1",
                        0,
                        "/store" + upTo(2),
                        "",
                        false);
        return LongOperation.startRewrite(volume, new UUID(6, random.nextLong()), source, true);
    }

    private Command continued(RewriteRow row) {
        if (upTo(4) == 0) {
            return new Command.EndRewrite(row.volume(), row.attempt(), RewriteRow.End.ABANDONED);
        }
        return new Command.UpdateRewrite(
                row.volume(),
                row.attempt(),
                new RewriteProgress(
                        row.progress().version() + 1,
                        RewriteProgress.Phase.WRITING,
                        RewriteProgress.Undo.NONE,
                        List.of(1L),
                        List.of(1L),
                        "",
                        Optional.of(new RewriteProgress.Checkpoint(1, 0))),
                List.of());
    }

    private Command apiCommand() {
        String name = "v" + upTo(NAMES);
        String token = "t" + upTo(4);
        UUID operation = new UUID(4, upTo(12));
        return switch (upTo(16)) {
            case 0, 1 -> newToken(token, List.of("", "v", name).get(upTo(3)));
            case 2 -> new Command.RevokeToken("t" + upTo(16));
            case 3, 4, 5, 6 -> new Command.RenameVolume(name, "v" + upTo(2 * NAMES), upTo(2) == 0);
            case 7, 8 ->
                    new Command.SetLabels(
                            name, Map.of("k" + upTo(3), token), Set.of("k" + upTo(4)));
            case 9 ->
                    new Command.StartOperation(
                            operation,
                            1,
                            "revert",
                            name,
                            new UUID(5, upTo(2)),
                            false,
                            Optional.empty());
            case 10 ->
                    new Command.UpdateOperation(
                            new OperationAttempt(operation, 1 + upTo(2)),
                            List.of(OperationRow.State.values()).get(upTo(3)),
                            0,
                            "",
                            Optional.empty());
            case 11, 12 -> deleted("v" + upTo(2 * NAMES));
            default ->
                    new Command.CreateVolume(
                            new UUID(1, upTo(REQUESTS)),
                            name,
                            512L * (1 + upTo(1 << 20)),
                            0,
                            new VolumePolicy(1, 1));
        };
    }

    /** A quota below the present use is refused, so each limit is a little above it, or absent. */
    private Command newToken(String name, String prefix) {
        Quota used = usedUnder(prefix);
        Quota quota =
                new Quota(
                        upTo(3) == 0 ? 0 : used.bytes() + upTo(2) * GIB,
                        upTo(NAMES) == 0 ? 0 : used.volumes() + upTo(3));
        return ApiCluster.newToken(name, Role.VOLUMES, prefix, quota);
    }

    /** Adds up the named volumes with this prefix. */
    Quota usedUnder(String prefix) {
        return tables.volumes().rows().stream()
                .filter(row -> row.name().startsWith(prefix) && Views.hasName(tables, row))
                .map(row -> new Quota(row.sizeBytes(), 1))
                .reduce(Quota.NONE, Quota::plus);
    }

    private Optional<Event> plan(Command command, long nowMillis) {
        GroupState group = Cluster.leader(Cluster.able(tables), nowMillis);
        return switch (Planner.plan(tables, group.view(), command)) {
            case Plan.Proposed(Event event) -> Optional.of(event);
            case Plan.Answered _ -> Optional.empty();
        };
    }

    /** Returns a random number from 0 to {@code bound}, exclusive. */
    public int upTo(int bound) {
        return random.nextInt(bound);
    }

    /** One of the extents, if there is one. */
    public Optional<ExtentRow> anExtent() {
        return one(tables.extents().rows());
    }

    private <T> Optional<T> one(List<T> rows) {
        return rows.isEmpty() ? Optional.empty() : Optional.of(rows.get(upTo(rows.size())));
    }

    private Command command() {
        int n = 1 + upTo(SERVERS);
        long nonce =
                tables.servers().get(server(n)).map(ServerRow::nonce).orElse(1L)
                        + (upTo(8) == 0 ? 1 : 0);
        String name = "v" + upTo(NAMES);
        return switch (upTo(37)) {
            case 36 ->
                    one(tables.volumes().rows())
                            .<Command>map(this::configured)
                            .orElseGet(() -> new Command.ReturnServer(server(n), nonce));
            case 27, 28, 29 ->
                    new Command.PlanSnapshots(
                            new UUID(2, upTo(REQUESTS)),
                            List.of(
                                    new Command.WantedSnapshot(name, "s" + upTo(NAMES)),
                                    new Command.WantedSnapshot("v" + upTo(NAMES), "t")),
                            upTo(3),
                            upTo(2) == 0);
            case 35 -> scheduled(name);
            case 33, 34 ->
                    one(tables.snapshots().rows())
                            .<Command>map(this::advanced)
                            .orElseGet(() -> new Command.ReturnServer(server(n), nonce));
            case 30, 31 ->
                    one(tables.snapshots().rows())
                            .<Command>map(this::taken)
                            .orElseGet(() -> new Command.ReturnServer(server(n), nonce));
            case 32 ->
                    one(tables.snapshots().rows())
                            .flatMap(s -> tables.volumes().get(s.volume()).map(v -> ended(v, s)))
                            .orElseGet(() -> new Command.ReturnServer(server(n), nonce));
            case 20 -> new Command.DrainServer(server(n), upTo(3) == 0);
            case 21, 22, 23 -> planned(n, nonce);
            case 24 ->
                    anExtent()
                            .<Command>map(this::override)
                            .orElseGet(() -> new Command.ReturnServer(server(n), nonce));
            case 25, 26 ->
                    one(tables.volumes().rows())
                            .<Command>map(v ->
                                    new Command.GrowVolume(
                                            v.id(), v.sizeBytes() + 512L * upTo(1 << 20)))
                            .orElseGet(() -> new Command.ReturnServer(server(n), nonce));
            case 0 -> register(n, nonce, "zone-" + n % 3, (1 + upTo(4)) * GIB);
            case 1 -> new Command.ExpireServer(server(n), nonce);
            case 2 -> new Command.ReturnServer(server(n), nonce);
            case 3 -> new Command.ReportDevice(server(n), device(n), upTo(4) == 0);
            case 4, 5 ->
                    new Command.CreateVolume(
                            new UUID(1, upTo(REQUESTS)),
                            name,
                            512L * (1 + upTo(1 << 20)),
                            1L << (20 + upTo(8)) << 2,
                            new VolumePolicy(1 + upTo(4), 1));
            case 6 -> deleted(name);
            case 7, 8, 9 ->
                    one(tables.volumes().rows())
                            .<Command>map(v ->
                                    new Command.AcquireLease(
                                            v.id(), new Holder(server(n), nonce), upTo(10) == 0))
                            .orElseGet(() -> new Command.DeleteVolume(name, false));
            case 10 ->
                    one(tables.volumes().rows())
                            .flatMap(this::release)
                            .orElseGet(() -> new Command.ExpireServer(server(n), nonce));
            default ->
                    anExtent()
                            .<Command>map(
                                    e -> new Command.ChangeMembers(List.of(change(e), change(e))))
                            .orElseGet(() -> register(n, nonce, "zone-" + n % 3, GIB));
        };
    }

    /** Volumes with half of the names are kept for the undelete period. */
    private Command deleted(String name) {
        boolean force = upTo(2) == 0;
        boolean snapshots = upTo(2) == 0;
        var deletion = new Command.DeleteVolume(name, force, snapshots, force && !snapshots);
        return name.hashCode() % 2 == 0 ? deletion : deletion.permanently();
    }

    private Command configured(VolumeRow volume) {
        VolumeLimits limits =
                upTo(2) == 0
                        ? VolumeLimits.NONE
                        : new VolumeLimits(100 + upTo(3), 0, Duration.ofSeconds(upTo(3)));
        return new Command.ConfigureVolume(
                volume.id(), volume.policy(), new VolumePolicy(1 + upTo(4), 1, limits));
    }

    private static Command ended(VolumeRow volume, SnapshotRow snapshot) {
        return new Command.DeleteSnapshot(volume.name(), snapshot.name());
    }

    private Command scheduled(String volume) {
        Optional<ScheduleRow> schedule = one(tables.schedules().rows());
        if (schedule.isEmpty() || upTo(4) == 0) {
            return new Command.SetSchedule(
                    List.of(volume, "v" + upTo(NAMES)),
                    ScheduleSettings.ofSnapshots(new Recurrence(new Period(3600), 0), 1 + upTo(3)),
                    0);
        }
        return upTo(4) == 0
                ? new Command.RemoveSchedule(schedule.get().id(), upTo(2) == 0)
                : new Command.FireSchedule(schedule.get().id(), upTo(1000), upTo(1000) * 1000L);
    }

    /** Returns the coordinator's next command for a snapshot in a group. */
    private Command advanced(SnapshotRow snapshot) {
        SnapshotGroup.Stage stage =
                snapshot.group().map(SnapshotGroup::stage).orElse(SnapshotGroup.Stage.PLANNED);
        if (upTo(10) == 0) {
            return new Command.GiveUpSnapshot(snapshot.volume(), snapshot.id(), "drawn");
        }
        VolumeRow volume = tables.volumes().get(snapshot.volume()).orElseThrow();
        return stage == SnapshotGroup.Stage.HOLDING
                ? taken(snapshot)
                : new Command.AdvanceSnapshot(
                        snapshot.volume(),
                        snapshot.id(),
                        volume.lease().epoch() - upTo(8) / 7,
                        stage == SnapshotGroup.Stage.PLANNED
                                ? SnapshotGroup.Stage.READY
                                : SnapshotGroup.Stage.HOLDING);
    }

    private Command taken(SnapshotRow snapshot) {
        VolumeRow volume = tables.volumes().get(snapshot.volume()).orElseThrow();
        long epoch = volume.lease().epoch() - upTo(8) / 7;
        return new Command.SnapshotTaken(
                volume.id(), snapshot.id(), epoch, Cluster.cuts(volume, epoch, 1 + upTo(1000)));
    }

    /** Returns a command from the repair planner. Years may pass between two passes. */
    private Command planned(int n, long nonce) {
        now += upTo(4) * ClusterSettings.DEFAULT.repairAfter().toNanos() / 2;
        return one(repairs.due(tables, LeaderView.NOTHING, now))
                .orElseGet(() -> new Command.ReturnServer(server(n), nonce));
    }

    private Command override(ExtentRow e) {
        MirrorId mirror = e.mirrors().get(upTo(e.mirrors().size()));
        return new Command.OverrideInSync(
                e.id(),
                e.setVersion() - upTo(8) / 7,
                mirror,
                "op",
                "lost",
                upTo(3),
                Command.OverrideInSync.Loss.FLUSHED_WRITES);
    }

    private Optional<Command> release(VolumeRow volume) {
        Lease lease = volume.lease();
        return lease.holder()
                .map(h -> new Command.ReleaseLease(volume.id(), h, lease.epoch() - upTo(2)));
    }

    private Command.MemberChange change(ExtentRow e) {
        long epoch = tables.volumes().get(e.volume()).orElseThrow().lease().epoch() - upTo(8) / 7;
        long version = e.setVersion() + upTo(2);
        MirrorId mirror = e.mirrors().get(upTo(e.mirrors().size()));
        return switch (upTo(4)) {
            case 3 -> new Command.RecordLossTold(e.id(), epoch, version, upTo(3), 0);
            case 0 -> new Command.RemoveMember(e.id(), epoch, version, mirror);
            case 1 -> new Command.AddMember(e.id(), epoch, version, mirror);
            default ->
                    new Command.Activate(
                            e.id(),
                            epoch,
                            version,
                            e.inSync().subList(0, 1 + upTo(e.inSync().size())),
                            1 + upTo(1000),
                            upTo(10) == 0);
        };
    }
}
