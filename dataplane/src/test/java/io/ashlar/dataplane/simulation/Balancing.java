package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.Repairs;
import io.ashlar.metadata.catalog.balance.Balancer;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceLimits;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs the real balancer during the faults of one run in 14, with an operator who moves mirrors and
 * drains devices. The devices report invented space: a fixed size for each mirror, and other data
 * whose amount changes at random. It checks that a move is cancelled if its target fills up, and
 * never without a cause.
 */
final class Balancing {

    private static final String NAME = "moves end for a reason";
    private static final long DEVICE_BYTES = 2000L << 20;
    private static final long MIRROR_BYTES = 100L << 20;

    /** The balancer's clock runs this much faster, because its delays are longer than a run. */
    private static final int SPEED_UP = 10;

    private record Move(ExtentId extent, MirrorId from, MirrorId to, MirrorMove.Reason reason) {}

    private final World world;
    private final SeededRandom rng;
    private final boolean enabled;
    private final Balancer balancer = new Balancer();
    private final Map<ServerId, Long> otherBytes = new HashMap<>();
    private final List<Move> moves = new ArrayList<>();

    /** The moves that have had a cause to be cancelled. */
    private final Set<Move> troubled = new HashSet<>();

    private boolean over;

    Balancing(World world) {
        this.world = world;
        this.rng = new SeededRandom(~world.seed());
        this.enabled = Math.floorMod(world.seed(), 14) == 9;
    }

    boolean enabled() {
        return enabled;
    }

    /** Returns the report for a server's heartbeat. */
    ServerReport report(Server server) {
        if (!enabled) {
            return ServerProcess.ABLE;
        }
        List<ServerLoad.MirrorSize> sizes =
                server.device().mirrors().stream()
                        .map(mirror -> new ServerLoad.MirrorSize(mirror.id(), MIRROR_BYTES))
                        .toList();
        long used =
                Math.min(
                        DEVICE_BYTES,
                        otherBytes.getOrDefault(server.id(), 0L) + sizes.size() * MIRROR_BYTES);
        return new ServerReport(
                        "",
                        List.of(),
                        List.of(
                                new ServerReport.DeviceSpace(
                                        server.device().device(), used, DEVICE_BYTES - used)))
                .withLevel(ServerReport.LEVEL)
                .withLoad(ServerLoad.NONE.withMirrors(sizes));
    }

    void leaderChanged() {
        balancer.restart();
    }

    /** Runs one pass of the leader's repairs, and of its balancer. */
    void plan(Repairs repairs) {
        long now = world.eventQueue().now();
        if (!enabled) {
            repairs.due(tables(), LeaderView.NOTHING, now).forEach(world.metadata()::own);
            return;
        }
        Map<ServerId, ServerReport> reports =
                ((Answer.Servers) world.metadata().catalog().ask(new Query.ListServers(true)))
                        .reports();
        moves.stream().filter(move -> hasCause(move, reports)).forEach(troubled::add);
        repairs.due(
                        tables(),
                        LeaderView.of(world.injector().repairsSee(reports), Set.of(), Map.of(), 0),
                        now)
                .forEach(world.metadata()::own);
        moves.removeIf(move -> hasEnded(move, reports));
        if (!over) {
            LeaderView observed =
                    LeaderView.of(
                            reports, Set.of(), Map.of("leader", ClusterVersion.LATEST.level()), 0);
            GroupState group =
                    new GroupState(List.of("leader"), "leader", 0, MetadataGroup.SESSION, observed);
            balancer.due(tables(), group.view(), now * SPEED_UP)
                    .forEach(move -> start((Command.MoveMirrors) move));
            operate();
        }
    }

    private void operate() {
        Server server = rng.pick(world.servers());
        DeviceId device = server.device().device();
        if (rng.oneIn(8)) {
            otherBytes.put(
                    server.id(), rng.oneIn(4) ? DEVICE_BYTES : rng.between(0, DEVICE_BYTES / 2));
        } else if (rng.oneIn(12)) {
            MirrorId mirror = rng.pick(rng.pick(world.rows()).mirrors());
            start(
                    new Command.MoveMirrors(
                            List.of(mirror), List.of(device), MirrorMove.Reason.OPERATOR));
        } else if (rng.oneIn(12)) {
            world.metadata().own(new Command.DrainDevice(server.id(), device, rng.oneIn(2)));
        }
    }

    private void start(Command.MoveMirrors command) {
        MirrorId from = command.mirrors().getFirst();
        ExtentRow before = world.row(world.extentOf(from));
        world.metadata().own(world.injector().startsMove(command, before));
        world.planned(before.id());
        List<MirrorId> after = world.row(before.id()).mirrors();
        if (after.size() > before.mirrors().size()) {
            moves.add(new Move(before.id(), from, after.getLast(), command.reason()));
        }
    }

    private boolean hasCause(Move move, Map<ServerId, ServerReport> reports) {
        DeviceRow target = device(move.to());
        return !Availability.isOnline(tables(), move.to())
                || world.drains(move.to())
                || target.draining()
                || freeBytes(target, reports) < new SpaceLimits(DEVICE_BYTES).headroomBytes()
                || (move.reason() == MirrorMove.Reason.DRAIN && !device(move.from()).draining());
    }

    private boolean hasEnded(Move move, Map<ServerId, ServerReport> reports) {
        ExtentRow row = world.row(move.extent());
        if (!row.mirrors().contains(move.from())) {
            return true;
        }
        if (!row.mirrors().contains(move.to())) {
            if (!troubled.contains(move) && !isSuperseded(move, row)) {
                throw new Violation(NAME, move + " was undone: " + row);
            }
            return true;
        }
        if (row.move().isEmpty()
                && !row.retiring().isEmpty()
                && !row.retiring().contains(move.from())
                && !row.retiring().contains(move.to())) {
            return true; // the old mirror stays, as the replacement of a third one
        }
        if (row.move().isEmpty()
                && row.retiring().isEmpty()
                && row.mirrors().size()
                        <= tables().volumes().get(row.volume()).orElseThrow().policy().mirrors()) {
            return true; // both mirrors stay, because the volume's number of mirrors was raised
        }
        if (freeBytes(device(move.to()), reports) == 0
                && !row.inSync().contains(move.to())
                && row.current().stream()
                        .anyMatch(mirror -> Availability.isOnline(tables(), mirror))) {
            throw new Violation(NAME, move + " continues to a full device: " + row);
        }
        return false;
    }

    /** Whether the source leaves anyway, because a repair's new mirror was in sync sooner. */
    private boolean isSuperseded(Move move, ExtentRow row) {
        int wanted = tables().volumes().get(row.volume()).orElseThrow().policy().mirrors();
        return row.retiring().contains(move.from())
                && row.inSync().stream().filter(mirror -> !row.retiring().contains(mirror)).count()
                        >= wanted;
    }

    private static long freeBytes(DeviceRow device, Map<ServerId, ServerReport> reports) {
        return reports.getOrDefault(device.server(), ServerReport.NONE).devices().stream()
                .filter(space -> space.device().equals(device.id()))
                .mapToLong(ServerReport.DeviceSpace::freeBytes)
                .findAny()
                .orElse(DEVICE_BYTES);
    }

    /** Starts no more moves. Those in progress must end while the cluster recovers. */
    void relent() {
        over = true;
        otherBytes.clear();
        tables().devices().rows().stream()
                .filter(DeviceRow::draining)
                .forEach(row ->
                        world.metadata()
                                .own(new Command.DrainDevice(row.server(), row.id(), false)));
    }

    private DeviceRow device(MirrorId mirror) {
        return tables().devices().get(world.location(mirror).device()).orElseThrow();
    }

    private TablesView tables() {
        return world.metadata().tables();
    }
}
