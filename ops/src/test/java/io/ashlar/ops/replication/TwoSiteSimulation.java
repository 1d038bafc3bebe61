package io.ashlar.ops.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.model.replication.settings.MemberSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * One seed of the simulation of two clusters: clients, operators and faults act between and inside
 * the runners' steps. internals/replication.md lists what it checks.
 */
final class TwoSiteSimulation {
    private static final int ACTIONS = 90;
    private static final int MAX_DEPTH = 2;
    private static final int MAX_HEALING_STEPS = 200;

    private final SplittableRandom random;
    private final FaultyPorts.Bug bug;
    private final boolean mayForce;
    private final boolean losesData;
    private final int faultOneIn;
    private final List<Side> sides;
    private final List<Runnable> delayed = new ArrayList<>();

    /** What clients have written, until a promotion is forced. */
    private final List<List<Integer>> expected;

    /** The kinds of transitions that have happened. */
    final Set<String> reached = new HashSet<>();

    private long millis = 1_800_000_000_000L;
    private boolean forced;
    private boolean healed;
    private int depth;
    private int values;

    TwoSiteSimulation(long seed, FaultyPorts.Bug bug) {
        this.random = new SplittableRandom(seed);
        this.bug = bug;
        mayForce = random.nextBoolean();
        losesData = !mayForce && seed % 4 == 1;
        faultOneIn = 16 << random.nextInt(4);
        ModelSite first = new ModelSite(1, () -> millis);
        ModelSite second = new ModelSite(2, () -> millis + 3_600_000);
        first.offer();
        assertEquals("", second.discover(first.served()));
        sides = List.of(new Side(first, second), new Side(second, first));
        expected = new ArrayList<>(first.content());
    }

    /** Returns how many seeds have reached each kind of transition. */
    static Map<String, Integer> run(long first, int count, FaultyPorts.Bug bug) {
        Map<String, Integer> reached = new TreeMap<>();
        for (long seed = first; seed < first + count; seed++) {
            TwoSiteSimulation simulation = new TwoSiteSimulation(seed, bug);
            try {
                for (int i = 0; i < ACTIONS; i++) {
                    simulation.act();
                }
                simulation.heal();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
            simulation.reached.forEach(kind -> reached.merge(kind, 1, Integer::sum));
        }
        return reached;
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static void mayFail(Runnable action) {
        try {
            action.run();
        } catch (StorageException e) {
            assertNotEquals(ErrorCode.CORRUPT, e.code(), e::getMessage);
        }
    }

    private void act() {
        millis += random.nextInt(2000);
        mayFail(any(sides)::act);
        if (losesData) {
            sides.forEach(Side::loseData);
        }
    }

    private void fault() {
        if (healed || random.nextInt(faultOneIn) != 0) {
            return;
        }
        if (depth == MAX_DEPTH || random.nextBoolean()) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "no answer");
        }
        depth++;
        for (int left = random.nextInt(8); left >= 0; left--) {
            act();
        }
        depth--;
    }

    /** Without faults, and with an operator who ends a split brain, the replica must catch up. */
    private void heal() {
        healed = true;
        sides.forEach(side -> side.site.setFull(false));
        for (int i = 0; i < MAX_HEALING_STEPS; i++) {
            Side side = any(sides);
            millis += 1000;
            side.site.report();
            side.site.disks().forEach(disk -> disk.release(true));
            mayFail(() -> side.step(side.workers.getLast(), 12));
            ReplicationState state = side.site.state();
            GroupRole other = side.other.state().role();
            if (side.site.group().isSplit() && other.offers()) {
                side.change(RoleChange.REJOIN);
            } else if (other == GroupRole.REPLICA && state.role() != GroupRole.PRIMARY) {
                mayFail(() -> side.change(forced ? RoleChange.FORCE_PROMOTE : RoleChange.PROMOTE));
            } else if (other == GroupRole.PRIMARY
                    && state.isAtBase()
                    && !side.isDamaged()
                    && side.site.content(state.points().getLast().id()).equals(side.other.content())
                    && side.hasSettingsOfOther()) {
                delayed.forEach(TwoSiteSimulation::mayFail);
                assertEquals(
                        side.site.content(state.points().getLast().id()),
                        side.site.content(),
                        "a replica differs from its newest point after the delayed writes");
                return;
            }
        }
        throw new AssertionError(
                "the replica does not catch up: "
                        + sides.stream().map(side -> side.site.group()).toList());
    }

    private final class Side {
        final ModelSite site;
        final ModelSite other;

        /** The last is that of the present runner. The others were deposed, but keep running. */
        final List<GroupWorker> workers = new ArrayList<>();

        private final Set<GroupWorker> running = new HashSet<>();
        private ReplicationRow checked;

        /** The snapshots that may have data which the other side has lost. */
        private final List<SnapshotRow> irreplaceable = new ArrayList<>();

        private final Set<String> pointsAtPromotion = new HashSet<>();

        Side(ModelSite site, ModelSite other) {
            this.site = site;
            this.other = other;
            checked = site.group();
            site.afterCommand = this::check;
            startWorker();
        }

        private void startWorker() {
            FaultyPorts ports =
                    new FaultyPorts(site, other, bug, TwoSiteSimulation.this::fault, delayed);
            workers.add(new GroupWorker(ModelSite.GROUP, site.runner, ports, ports, ports, 1));
        }

        void act() {
            int volume = random.nextInt(site.disks().size());
            ModelSite.Disk disk = site.disks().get(volume);
            switch (random.nextInt(34)) {
                case 0, 1, 2, 3, 4, 5, 6, 7 -> write(volume, disk);
                case 8, 9 -> site.disks().forEach(each -> each.release(random.nextInt(4) > 0));
                case 10 -> {
                    if (disk.cutPower()) {
                        expected.set(volume, disk.live.content());
                    }
                }
                case 11 -> {
                    site.replaceRunner();
                    startWorker();
                }
                case 12 -> step(any(workers), 2);
                case 13 -> {
                    if (!delayed.isEmpty()) {
                        any(delayed).run();
                    }
                }
                case 14 -> administer(disk.row());
                case 15 ->
                        change(
                                any(
                                        mayForce
                                                ? List.of(RoleChange.values())
                                                : List.of(
                                                        RoleChange.DEMOTE,
                                                        RoleChange.PROMOTE,
                                                        RoleChange.REJOIN)));
                case 16, 17, 18 -> followRunbook();
                case 32 -> {
                    if (site.disks().size() < ModelSite.MAX_VOLUMES
                            && site.state().role().offers()) {
                        site.add("added-" + ++values);
                    }
                }
                case 33 ->
                        site.accept(
                                new Command.SetLabels(
                                        disk.row().name(),
                                        Map.of("key-" + ++values, "value"),
                                        Set.of()));
                default -> step(workers.getLast(), 1 + random.nextInt(12));
            }
        }

        boolean hasSettingsOfOther() {
            List<MemberSettings> own = site.settings().volumes();
            List<MemberSettings> wanted = other.settings().volumes();
            return own.size() == wanted.size()
                    && IntStream.range(0, own.size())
                            .allMatch(i ->
                                    own.get(i)
                                            .labels()
                                            .keySet()
                                            .containsAll(wanted.get(i).labels().keySet()));
        }

        /** Between two transfers, this replica may get a bad block, or its primary an override. */
        void loseData() {
            site.report();
            ReplicationState state = site.state();
            if (state.role() != GroupRole.REPLICA
                    || !state.isAtBase()
                    || state.transfer().isPresent()
                    || other.state().role() != GroupRole.PRIMARY
                    || depth > 0
                    || random.nextInt(6) > 0) {
                return;
            }
            int volume = random.nextInt(2);
            if (random.nextBoolean()) {
                site.disks().get(volume).corrupt(random.nextInt(6));
                reached.add("bad block");
            } else {
                irreplaceable.addAll(
                        ReplicationRule.snapshots(
                                site.catalog.tables(), site.group(), state.points().getLast()));
                other.disks().get(volume).overrideWithZeros();
                expected.set(volume, other.disks().get(volume).live.content());
                reached.add("override");
            }
        }

        boolean isDamaged() {
            return site.disks().stream().anyMatch(ModelSite.Disk::isDamaged);
        }

        private void followRunbook() {
            if (site.group().isSplit()) {
                change(RoleChange.REJOIN);
            } else if (other.state().role() != GroupRole.PRIMARY
                    && site.state().role() == GroupRole.REPLICA) {
                change(RoleChange.PROMOTE);
            } else if (random.nextInt(3) == 0) {
                change(
                        mayForce && !site.state().role().offers()
                                ? RoleChange.FORCE_PROMOTE
                                : RoleChange.DEMOTE);
            }
        }

        private void administer(VolumeRow volume) {
            site.setFull(random.nextInt(6) == 0);
            switch (random.nextInt(3)) {
                case 0 ->
                        site.accept(
                                new Command.GrowVolume(
                                        volume.id(),
                                        Math.min(
                                                volume.sizeBytes() + 3 * Blocks.SIZE,
                                                ModelImage.MAX_BLOCKS * Blocks.SIZE)));
                case 1 ->
                        site.accept(
                                new Command.RenameVolume(volume.name(), volume.name() + "x", true));
                default ->
                        site.snapshots()
                                .forEach(row ->
                                        mayFail(() ->
                                                site.accept(
                                                        new Command.DeleteSnapshot(
                                                                volume.name(), row.name()))));
            }
        }

        void change(RoleChange change) {
            forced |= change == RoleChange.FORCE_PROMOTE;
            site.accept(new Command.ChangeRole(ModelSite.GROUP, change));
        }

        void step(GroupWorker worker, int steps) {
            if (!running.add(worker)) {
                return;
            }
            try {
                GroupWorker.Next next = GroupWorker.Next.NOW;
                for (int i = 0; i < steps && next != GroupWorker.Next.AFTER_PERIOD; i++) {
                    next = worker.step();
                    if (next == GroupWorker.Next.SOON) {
                        takeSnapshots(site);
                        takeSnapshots(other);
                    }
                }
            } finally {
                running.remove(worker);
            }
        }

        /** A coordinator usually learns of a new publication before it takes a snapshot. */
        private void takeSnapshots(ModelSite where) {
            if (healed || random.nextInt(4) > 0) {
                where.disks().forEach(disk -> disk.release(true));
            }
            where.takeSnapshots();
        }

        private void write(int volume, ModelSite.Disk disk) {
            if (!disk.admits(ModelSite.CLIENT)) {
                return;
            }
            assertTrue(
                    forced || expected.equals(site.content()),
                    "a write was lost without a forced promotion");
            for (int left = random.nextInt(3); left >= 0; left--) {
                disk.write(
                        ModelSite.CLIENT,
                        random.nextLong(disk.row().sizeBytes()),
                        random.nextInt(4) == 0 ? 0 : ++values);
            }
            expected.set(volume, disk.live.content());
        }

        private void check() {
            ReplicationState before = checked.state();
            int volumesBefore = checked.volumes().size();
            checked = site.group();
            ReplicationState now = checked.state();
            assertTrue(
                    site.snapshots().containsAll(irreplaceable),
                    "the last point before an override was lost");
            assertFalse(
                    now.role() == GroupRole.PRIMARY && isDamaged(),
                    "a replica with lost blocks was promoted");
            if (checked.volumes().size() < volumesBefore) {
                assertTrue(forced, "a volume has left without a split brain");
                reached.add("a volume leaves");
            }
            if (now.role() == GroupRole.PRIMARY) {
                for (ReplicationPoint point : before.points()) {
                    assertFalse(
                            ReplicationRule.snapshots(site.catalog.tables(), checked, point)
                                    .isEmpty(),
                            "a promotion has deleted a point");
                    pointsAtPromotion.add(point.name());
                }
            }
            assertTrue(
                    forced || !isWritable(site) || !isWritable(other),
                    "there are two writers without a forced promotion");
            assertTrue(
                    forced || !checked.isSplit(),
                    "a split brain is reported without a forced promotion");
            now.newest()
                    .ifPresent(point ->
                            assertEquals(
                                    new ReplicationGroups(site).volumesOf(checked, point),
                                    ReplicationRule.snapshots(site.catalog.tables(), checked, point)
                                            .size(),
                                    "the newest point is gone"));
            assertTrue(
                    forced
                            || !now.role().offers()
                            || site.snapshots().stream()
                                            .filter(row -> !pointsAtPromotion.contains(row.name()))
                                            .count()
                                    <= checked.volumes().size(),
                    "a primary keeps more than one point");
            if (!now.base().equals(before.base()) && now.base().isPresent()) {
                assertEquals(
                        other.content(now.base().get().remote().point()),
                        site.content(now.base().get().local().point()),
                        "a point differs from its source");
                if (!checked.additions().isEmpty()) {
                    reached.add("commit with an added volume");
                }
                before.transfer()
                        .ifPresent(transfer ->
                                reached.add(
                                        transfer.overMixed()
                                                ? "commit over an abandoned transfer"
                                                : before.newest()
                                                        .map(point ->
                                                                "commit after " + point.kind())
                                                        .orElse("first commit")));
            }
            if (before.content() == ReplicationState.Content.OWN
                    && now.content() != before.content()) {
                assertEquals(
                        site.content(),
                        site.content(now.points().getLast().id()),
                        "a former primary's content is not kept");
                assertFalse(isWritable(site), "a client can write to a replica");
            }
            if (before.content() != ReplicationState.Content.OWN
                    && now.role() == GroupRole.PRIMARY) {
                assertEquals(
                        site.content(before.points().getLast().id()),
                        site.content(),
                        "a new primary differs from its newest point");
                assertTrue(
                        forced || expected.equals(site.content()),
                        "a planned promotion has lost a write");
                reached.add(
                        (now.forced() ? "forced" : "planned")
                                + " promotion from "
                                + before.content());
            }
        }
    }

    private static boolean isWritable(ModelSite site) {
        return site.disks().stream().anyMatch(disk -> disk.admits(ModelSite.CLIENT));
    }
}
