package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.SharedHistory;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Simulates an operator's override (P6), at most once per run. Every server with an in-sync mirror
 * of an extent is lost while another mirror is out of sync, and an operator promotes a remaining
 * mirror. The lost servers return with empty devices, or with their old data once the volume is
 * served again.
 *
 * <p>It has its own random source, so it does not affect runs in which it does not happen.
 */
final class OverrideScenario {

    private static final int ONE_RUN_IN = 5;

    /** After this time, the operator no longer expects a rollback to be reported. */
    private static final long ROLLBACK_REPORT_TIME = Nanos.seconds(10);

    private enum Stage {
        AWAITED,
        UNDECIDED,
        OVER
    }

    private final World world;
    private final EventQueue eventQueue;
    private final SeededRandom rng;
    private final boolean forEver;
    private final boolean branched;
    private final Set<LocationRow> lost = new HashSet<>();
    private final List<Server> down = new ArrayList<>();

    /** Since when the operator has seen each member that is from an image, on a running server. */
    private final Map<ModelMirror, Long> imagesSeenAt = new HashMap<>();

    /** The lease epoch of each volume after its latest override. */
    private final Map<VolumeId, Long> overriddenAt = new HashMap<>();

    private Stage stage = Stage.AWAITED;

    OverrideScenario(World world) {
        this.world = world;
        this.eventQueue = world.eventQueue();
        this.rng = new SeededRandom(~world.seed());
        this.forEver = rng.oneIn(3);
        this.branched = rng.oneIn(2);
    }

    void begin() {
        if (rng.oneIn(ONE_RUN_IN)) {
            eventQueue.after(rng.between(Nanos.seconds(1), world.setup().faultsFor()), this::look);
        } else {
            stage = Stage.OVER;
        }
    }

    /** Whether the operator has yet to complete the override. */
    boolean goesOn() {
        return stage == Stage.UNDECIDED;
    }

    /** Prevents the scenario from starting. */
    void relent() {
        if (stage == Stage.AWAITED) {
            stage = Stage.OVER;
        }
    }

    private void look() {
        if (stage != Stage.AWAITED) {
            return;
        }
        for (ExtentRow row : world.rows()) {
            Set<Server> servers = new HashSet<>();
            row.inSync().forEach(mirror -> servers.add(world.serverOf(mirror)));
            boolean choice = row.mirrors().stream().anyMatch(m -> goesBack(row, m));
            if (choice && survivable(servers)) {
                strike(world.servers().stream().filter(servers::contains).toList());
                return;
            }
        }
        eventQueue.after(Nanos.millis(10), this::look);
    }

    /**
     * Whether promoting this mirror would lose data. Some runs also require that it has diverged
     * from the extent's history.
     */
    private boolean goesBack(ExtentRow row, MirrorId mirror) {
        return !row.inSync().contains(mirror)
                && world.stored(mirror).filter(m -> !branched || ownTail(row, m) > 0).isPresent();
    }

    private static long ownTail(ExtentRow row, ModelMirror mirror) {
        Position last = mirror.last();
        return last.seq() - SharedHistory.lastShared(last, row.history());
    }

    /**
     * Whether every extent has a mirror on another server, however old, and no surplus mirror that
     * could be retired before the loss is noticed.
     */
    private boolean survivable(Set<Server> servers) {
        return world.rows().stream()
                .allMatch(row ->
                        row.mirrors().size() == world.setup().mirrors()
                                && row.mirrors().stream()
                                        .anyMatch(m ->
                                                !servers.contains(world.serverOf(m))
                                                        && world.stored(m).isPresent()));
    }

    private void strike(List<Server> servers) {
        stage = Stage.UNDECIDED;
        world.trace().add("disaster", servers + (forEver ? " for ever" : " for now"));
        for (ExtentRow row : world.rows()) {
            row.mirrors().stream()
                    .filter(mirror -> servers.contains(world.serverOf(mirror)))
                    .forEach(mirror -> lost.add(world.location(mirror)));
        }
        boolean power = rng.oneIn(2);
        for (Server server : servers) {
            server.keepDown(true);
            down.add(server);
            if (forEver) {
                server.replaceDevice();
                eventQueue.after(
                        rng.between(Nanos.millis(50), Nanos.seconds(3)), () -> bringUp(server));
            } else if (power) {
                server.losePower();
            } else {
                server.crash();
            }
        }
        eventQueue.after(rng.between(Nanos.millis(100), Nanos.seconds(2)), this::operate);
    }

    private void bringUp(Server server) {
        server.keepDown(false);
        server.start();
    }

    /**
     * Polls the volume and issues overrides until it runs without the lost mirrors. If no mirror is
     * left, restarts the servers instead.
     */
    private void operate() {
        for (ExtentId extent : world.extents()) {
            decide(world.row(extent));
        }
        boolean hopeless =
                !forEver && world.rows().stream().anyMatch(r -> waits(r) && left(r).isEmpty());
        if (!hopeless
                && (world.rows().stream().anyMatch(this::needsOperator) || oldCoordinatorRuns())) {
            eventQueue.after(rng.between(Nanos.millis(100), Nanos.millis(500)), this::operate);
            return;
        }
        stage = Stage.OVER;
        if (!forEver) {
            down.forEach(this::bringUp);
        }
    }

    /**
     * While a permanently lost mirror is a member, the others may still lose power and need an
     * override.
     */
    private boolean needsOperator(ExtentRow row) {
        return row.overridden()
                || waits(row)
                || (forEver && row.inSync().stream().anyMatch(this::isLost));
    }

    /** Whether an extent is stuck: every member is lost or suspect. */
    private boolean waits(ExtentRow row) {
        return row.inSync().stream().anyMatch(this::isLost)
                && row.inSync().stream().filter(m -> !isLost(m)).allMatch(this::suspect);
    }

    /**
     * Whether a coordinator from before an override of its volume still runs. The operator must
     * keep the lost mirrors away from it. Other coordinators without a lease do not count: they
     * step down only when their volume has pending work (H32), which may require the lost servers.
     */
    private boolean oldCoordinatorRuns() {
        return world.coordinatorEpochs().stream()
                .anyMatch(old -> old.epoch() < overriddenAt.getOrDefault(old.volume().id(), 0L));
    }

    private boolean isLost(MirrorId mirror) {
        return lost.contains(world.location(mirror));
    }

    private boolean suspect(MirrorId mirror) {
        return world.stored(mirror).filter(m -> !m.standing().suspect()).isEmpty();
    }

    /** The mirrors that exist and are not lost, however old they are. */
    private List<MirrorId> left(ExtentRow row) {
        return row.mirrors().stream()
                .filter(mirror -> !isLost(mirror) && world.stored(mirror).isPresent())
                .toList();
    }

    /**
     * A member whose rollback was not detected still counts as in sync, so the metadata group
     * refuses to promote a stale mirror in its place. The operator must then accept its data.
     */
    private void acceptUndetectedImages(ExtentRow row) {
        for (MirrorId member : row.current()) {
            Server server = world.serverOf(member);
            server.device()
                    .mirror(member)
                    .filter(mirror -> mirror.fromImage() && !isLost(member))
                    .ifPresent(image -> acceptIfUnreported(image, server));
        }
    }

    private void acceptIfUnreported(ModelMirror image, Server server) {
        long now = eventQueue.now();
        if (server.process().isEmpty()) {
            imagesSeenAt.remove(image);
        } else if (now - imagesSeenAt.computeIfAbsent(image, _ -> now) > ROLLBACK_REPORT_TIME) {
            image.acceptImage();
        }
    }

    private void decide(ExtentRow row) {
        if (!waits(row)) {
            return;
        }
        acceptUndetectedImages(row);
        List<MirrorId> left = left(row);
        List<MirrorId> branches =
                left.stream()
                        .filter(m -> world.stored(m).filter(s -> ownTail(row, s) > 0).isPresent())
                        .toList();
        List<MirrorId> members = left.stream().filter(row.inSync()::contains).toList();
        if (!left.isEmpty()) {
            List<MirrorId> others = branched && !branches.isEmpty() ? branches : left;
            MirrorId chosen = rng.pick(members.isEmpty() ? others : members);
            var command =
                    new Command.OverrideInSync(
                            row.id(),
                            row.setVersion(),
                            chosen,
                            "op",
                            "lost",
                            1,
                            Command.OverrideInSync.Loss.FLUSHED_WRITES);
            if (world.metadata().override(command)) {
                overriddenAt.put(row.volume(), world.leaseEpoch(row.volume()));
            }
        }
    }
}
